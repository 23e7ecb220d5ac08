package io.waystation.management.core.auth;

import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.Semaphore;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Hashes passwords with the JDK's PBKDF2-HMAC-SHA-256, in the format {@code
 * pbkdf2-sha256$rounds$salt$hash}. Each hash stores its iteration count, so the count can be raised
 * later. Thread-safe.
 */
public final class Passwords {

    static final int CHARS_MIN = 8;

    /** Maximum password length, which limits the work that an attacker can cause. */
    static final int CHARS_MAX = 200;

    private static final String KIND = "pbkdf2-sha256";
    private static final int SALT_BYTES = 16;
    private static final int HASH_BITS = 256;

    /** Keeps a flood of passwords from occupying all the requests that anonymous users may have. */
    private static final int WAITING_CHECKS_MAX = 40;

    /** Serializes hashing, so that a flood of sign-ins occupies only one processor. */
    private final Semaphore hashingPermit = new Semaphore(1, true);

    private final SecureRandom random = new SecureRandom();
    private final int rounds;

    public Passwords(int rounds) {
        this.rounds = rounds;
    }

    /**
     * Hashes a new password with a random salt.
     *
     * @throws ManagementException INVALID if the password is too short or too long
     */
    String hash(String password) {
        if (password.length() < CHARS_MIN || password.length() > CHARS_MAX) {
            throw Rejection.PASSWORD_LENGTH.exception(CHARS_MIN, CHARS_MAX);
        }
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return format(salt, derive(password, salt, rounds));
    }

    /** Returns a hash that no known password matches, and that is as slow to check as any other. */
    String decoyHash() {
        byte[] hash = new byte[HASH_BITS / Byte.SIZE];
        random.nextBytes(hash);
        return format(new byte[SALT_BYTES], hash);
    }

    private String format(byte[] salt, byte[] hash) {
        HexFormat hex = HexFormat.of();
        return String.join(
                "$", KIND, Integer.toString(rounds), hex.formatHex(salt), hex.formatHex(hash));
    }

    /**
     * Returns whether the password matches the hash. The check takes the same time whether or not
     * it matches.
     *
     * @throws ManagementException FAILED if too many checks are waiting
     */
    boolean matches(String password, String hash) {
        if (hashingPermit.getQueueLength() >= WAITING_CHECKS_MAX) {
            throw Rejection.BUSY.exception();
        }
        String[] parts = hash.split("\\$", -1);
        if (parts.length != 4 || !parts[0].equals(KIND)) {
            throw new IllegalStateException("unsupported password hash format");
        }
        HexFormat hex = HexFormat.of();
        String candidate = password.length() > CHARS_MAX ? "" : password;
        byte[] derived = derive(candidate, hex.parseHex(parts[2]), Integer.parseInt(parts[1]));
        return MessageDigest.isEqual(derived, hex.parseHex(parts[3]));
    }

    private byte[] derive(String password, byte[] salt, int count) {
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, count, HASH_BITS);
        hashingPermit.acquireUninterruptibly();
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } finally {
            hashingPermit.release();
            spec.clearPassword();
        }
    }
}
