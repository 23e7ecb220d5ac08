package io.waystation.management.recovery.backup.repository;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.Hkdf;

import io.waystation.internal.store.BackupSettings;
import io.waystation.management.core.state.Sha256;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.text.Normalizer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key of an encrypted series. It is derived from the passphrase with PBKDF2, salted with the
 * cluster id. Objects are encrypted with Tink's streaming AES-GCM, which derives a key for each
 * object and authenticates its name. Thread-safe.
 */
final class SeriesKey {
    private static final String HMAC = "HmacSHA256";
    private static final int ITERATIONS = 600_000;
    private static final int KEY_BYTES = 32;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int ID_CHARS = 16;
    private static final int CACHED_MAX = 16;

    /** Recently derived keys, because a derivation takes up to a second. */
    private static final Map<String, SeriesKey> CACHE = new ConcurrentHashMap<>();

    private static final Map<String, String> DERIVED = new ConcurrentHashMap<>();

    private final String id;
    private final SecretKeySpec namingKey;
    private final AesGcmHkdfStreaming cipher;

    private SeriesKey(String clusterId, String passphrase) {
        byte[] salt = utf8("waystation-cluster-backup " + clusterId);
        char[] password = Normalizer.normalize(passphrase, Normalizer.Form.NFC).toCharArray();
        try {
            byte[] key =
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(
                                    new PBEKeySpec(
                                            password, salt, ITERATIONS, KEY_BYTES * Byte.SIZE))
                            .getEncoded();
            id = Sha256.hex(key).substring(0, ID_CHARS);
            namingKey =
                    new SecretKeySpec(
                            Hkdf.computeHkdf(HMAC, key, salt, utf8("object names"), KEY_BYTES),
                            HMAC);
            cipher = new AesGcmHkdfStreaming(key, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM cannot encrypt backups", e);
        }
    }

    static SeriesKey derive(String clusterId, String passphrase) {
        if (CACHE.size() >= CACHED_MAX) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(
                clusterId + " " + passphrase, _ -> new SeriesKey(clusterId, passphrase));
    }

    /** Like {@link BackupSettings#derive}, but cached. */
    static String derivedPassphrase(String recoveryPassphrase) {
        if (DERIVED.size() >= CACHED_MAX) {
            DERIVED.clear();
        }
        return DERIVED.computeIfAbsent(recoveryPassphrase, BackupSettings::derive);
    }

    /** Returns a hash of the key, by which a wrong passphrase is distinguished from damage. */
    String id() {
        return id;
    }

    /** Returns a keyed hash, for the name of an object. */
    byte[] mac(byte[] input) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(namingKey);
            return mac.doFinal(input);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC is part of every Java runtime", e);
        }
    }

    byte[] encrypt(String name, byte[] content) {
        ByteArrayOutputStream sealed =
                new ByteArrayOutputStream((int) cipher.expectedCiphertextSize(content.length));
        try (OutputStream out = cipher.newEncryptingStream(sealed, utf8(name))) {
            out.write(content);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot encrypt " + name, e);
        }
        return sealed.toByteArray();
    }

    /** Decrypts an object. Returns empty if it was changed or truncated, or has another name. */
    Optional<byte[]> decrypt(String name, byte[] sealed) {
        try (InputStream in =
                cipher.newDecryptingStream(new ByteArrayInputStream(sealed), utf8(name))) {
            return Optional.of(in.readAllBytes());
        } catch (GeneralSecurityException | IOException e) {
            return Optional.empty();
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
