package io.waystation.management.auth;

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
 * Hashes passwords: PBKDF2 with HMAC-SHA-256, written as {@code pbkdf2-sha256$rounds$salt$hash}.
 * The JDK has it, and the number of rounds in each hash lets it grow. Any thread.
 */
public final class Passwords {

    /** What OWASP's password storage page asks of this function at least. */
    public static final int ROUNDS = 600_000;

    static final int CHARS_MIN = 8;

    /** So that nobody has long texts hashed. */
    static final int CHARS_MAX = 200;

    private static final String KIND = "pbkdf2-sha256";
    private static final int SALT_BYTES = 16;
    private static final int HASH_BITS = 256;

    /** A flood of sign-ins takes one processor, not all. */
    private final Semaphore oneAtATime = new Semaphore(1, true);

    private final SecureRandom random = new SecureRandom();
    private final int rounds;

    public Passwords(int rounds) {
        this.rounds = rounds;
    }

    /**
     * @throws ManagementException INVALID when it is too short or too long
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

    /** Whether it is the password of that hash; takes as long for a wrong one as for the right. */
    boolean isRight(String password, String hash) {
        String[] parts = hash.split("\\$", -1);
        if (parts.length != 4 || !parts[0].equals(KIND)) {
            throw new IllegalStateException("unsupported password hash format");
        }
        HexFormat hex = HexFormat.of();
        String tried = password.length() > CHARS_MAX ? "" : password;
        byte[] derived = derive(tried, hex.parseHex(parts[2]), Integer.parseInt(parts[1]));
        return MessageDigest.isEqual(derived, hex.parseHex(parts[3]));
    }

    private byte[] derive(String password, byte[] salt, int count) {
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, count, HASH_BITS);
        oneAtATime.acquireUninterruptibly();
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } finally {
            oneAtATime.release();
            spec.clearPassword();
        }
    }
}
