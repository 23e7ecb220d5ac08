package io.waystation.transport;

import io.netty.handler.codec.CorruptedFrameException;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the messages of confidential channels on one connection that has no TLS. An encrypted
 * message is a nonce of 12 bytes, followed by the AES-GCM ciphertext and its tag. The nonce is a
 * counter, which is safe because each connection and direction has its own key. Its last four bytes
 * number that key, which changes with the cluster secret while earlier messages may still be
 * queued. Thread-safe.
 */
final class MessageCipher {
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    /** The number of bytes by which encryption lengthens a message. */
    static final int OVERHEAD_BYTES = NONCE_BYTES + TAG_BYTES;

    private final List<SecretKeySpec> sendKeys = new CopyOnWriteArrayList<>();
    private final List<SecretKeySpec> receiveKeys = new CopyOnWriteArrayList<>();
    private final AtomicLong sent = new AtomicLong();

    // Creating a cipher and expanding its key costs as much as encrypting a heartbeat, so each
    // direction keeps one. A thread takes it while it uses it, and returns it only after a success.
    private final AtomicReference<@Nullable Cipher> spareEncryptor = new AtomicReference<>();
    private final AtomicReference<@Nullable Cipher> spareDecryptor = new AtomicReference<>();

    MessageCipher(byte[] sendKey, byte[] receiveKey) {
        addSendKey(sendKey);
        addReceiveKey(receiveKey);
    }

    void addSendKey(byte[] key) {
        sendKeys.add(new SecretKeySpec(key, "AES"));
    }

    void addReceiveKey(byte[] key) {
        receiveKeys.add(new SecretKeySpec(key, "AES"));
    }

    /** Encrypts a message without changing its position. */
    ByteBuffer encrypt(ByteBuffer message) {
        int key = sendKeys.size() - 1;
        byte[] nonce =
                ByteBuffer.allocate(NONCE_BYTES)
                        .putLong(sent.getAndIncrement())
                        .putInt(key)
                        .array();
        ByteBuffer encrypted = ByteBuffer.allocate(message.remaining() + OVERHEAD_BYTES).put(nonce);
        try {
            Cipher cipher = take(spareEncryptor);
            cipher.init(Cipher.ENCRYPT_MODE, sendKeys.get(key), parameters(nonce));
            cipher.doFinal(message.duplicate(), encrypted);
            spareEncryptor.set(cipher);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is part of every Java runtime", e);
        }
        return encrypted.flip();
    }

    /**
     * Decrypts a message of the peer.
     *
     * @throws CorruptedFrameException if it was modified, or encrypted for another connection
     */
    ByteBuffer decrypt(ByteBuffer encrypted) {
        if (encrypted.remaining() < OVERHEAD_BYTES) {
            throw new CorruptedFrameException("a truncated encrypted message");
        }
        ByteBuffer message = ByteBuffer.allocate(encrypted.remaining() - OVERHEAD_BYTES);
        byte[] nonce = new byte[NONCE_BYTES];
        encrypted.get(nonce);
        int key = ByteBuffer.wrap(nonce).getInt(Long.BYTES);
        if (key < 0 || key >= receiveKeys.size()) {
            throw new CorruptedFrameException("a message with an unknown key");
        }
        try {
            Cipher cipher = take(spareDecryptor);
            cipher.init(Cipher.DECRYPT_MODE, receiveKeys.get(key), parameters(nonce));
            cipher.doFinal(encrypted, message);
            spareDecryptor.set(cipher);
        } catch (GeneralSecurityException e) {
            throw new CorruptedFrameException("a message that cannot be decrypted", e);
        }
        return message.flip();
    }

    private static Cipher take(AtomicReference<@Nullable Cipher> spare)
            throws GeneralSecurityException {
        Cipher cipher = spare.getAndSet(null);
        return cipher == null ? Cipher.getInstance("AES/GCM/NoPadding") : cipher;
    }

    private static GCMParameterSpec parameters(byte[] nonce) {
        return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce);
    }
}
