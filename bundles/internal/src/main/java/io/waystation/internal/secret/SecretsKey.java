package io.waystation.internal.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * An AES-256 key that encrypts stored secrets. Immutable.
 *
 * <p>An encrypted value is one line of ASCII: {@code $enc1$}, the key's id, {@code $}, and in
 * Base64 a random 12-byte nonce, the AES-GCM ciphertext and its 16-byte tag. The name under which
 * the value is stored is authenticated too, so a value cannot be moved to another name.
 */
public final class SecretsKey {
    /** The length of a key. */
    public static final int BYTES = 32;

    private static final String MARKER = "$enc1$";
    private static final int ID_CHARS = 16;
    private static final int HEADER_CHARS = MARKER.length() + ID_CHARS + 1;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final SecretKeySpec key;
    private final String id;

    /** Defers loading the security providers until a node needs them. */
    private static final class Randomness {
        static final SecureRandom SOURCE = new SecureRandom();
    }

    /**
     * Creates a key from its bytes.
     *
     * @throws IllegalArgumentException unless there are {@link #BYTES} of them
     */
    public SecretsKey(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("A key must have " + BYTES + " bytes");
        }
        key = new SecretKeySpec(bytes, "AES");
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            id = HexFormat.of().formatHex(digest, 0, ID_CHARS / 2);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("SHA-256 is part of every Java runtime", e);
        }
    }

    /** Returns a new random key. */
    public static SecretsKey generate() {
        byte[] bytes = new byte[BYTES];
        Randomness.SOURCE.nextBytes(bytes);
        return new SecretsKey(bytes);
    }

    /**
     * Parses the result of {@link #export}.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static SecretsKey parse(String exported) {
        return new SecretsKey(Base64.getDecoder().decode(exported));
    }

    /** Returns the key in Base64. The result is a secret. */
    public String export() {
        return Base64.getEncoder().encodeToString(key.getEncoded());
    }

    /** Returns the start of the key's SHA-256 hash, which is not a secret. */
    public String id() {
        return id;
    }

    /** Returns whether a value has the format of an encrypted one. */
    public static boolean isEncrypted(String value) {
        return value.startsWith(MARKER)
                && value.length() > HEADER_CHARS
                && value.charAt(HEADER_CHARS - 1) == '$';
    }

    /** Returns the id of the key that encrypted a value, or empty if it is not encrypted. */
    public static Optional<String> idIn(String value) {
        return isEncrypted(value)
                ? Optional.of(value.substring(MARKER.length(), HEADER_CHARS - 1))
                : Optional.empty();
    }

    /** Returns the greatest length that a text of the given length has once it is encrypted. */
    public static int encryptedCharsMax(int chars) {
        // A char takes up to three bytes in UTF-8.
        return HEADER_CHARS + 4 * Math.ceilDiv(NONCE_BYTES + 3 * chars + TAG_BYTES, 3);
    }

    /** Encrypts a text that is stored under the given name. */
    public String encrypt(String name, String text) {
        byte[] nonce = new byte[NONCE_BYTES];
        Randomness.SOURCE.nextBytes(nonce);
        try {
            byte[] body = cipher(Cipher.ENCRYPT_MODE, name, nonce).doFinal(text.getBytes(UTF_8));
            byte[] all =
                    ByteBuffer.allocate(NONCE_BYTES + body.length).put(nonce).put(body).array();
            return MARKER + id + "$" + Base64.getEncoder().encodeToString(all);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is part of every Java runtime", e);
        }
    }

    /** Decrypts a value. Returns empty if it was altered, or has another key or name. */
    public Optional<String> decrypt(String name, String value) {
        if (!idIn(value).equals(Optional.of(id))) {
            return Optional.empty();
        }
        try {
            byte[] all = Base64.getDecoder().decode(value.substring(HEADER_CHARS));
            if (all.length < NONCE_BYTES + TAG_BYTES) {
                return Optional.empty();
            }
            byte[] text =
                    cipher(Cipher.DECRYPT_MODE, name, all)
                            .doFinal(all, NONCE_BYTES, all.length - NONCE_BYTES);
            return Optional.of(new String(text, UTF_8));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Cipher cipher(int mode, String name, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(name.getBytes(UTF_8));
        return cipher;
    }

    @Override
    public String toString() {
        return "SecretsKey[" + id + "]";
    }
}
