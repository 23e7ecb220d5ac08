package io.waystation.management.security.secrets;

import io.waystation.internal.secret.SecretsKey;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretView;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.Optional;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The cluster's key, encrypted under a key that PBKDF2-HMAC-SHA256 derives from the recovery
 * passphrase. It is stored as its components, separated by spaces. Immutable.
 *
 * @param setMs when the passphrase was set, in epoch milliseconds
 * @param salt 16 random bytes in hexadecimal
 */
record RecoveryEntry(long setMs, int iterations, String salt, String encryptedKey) {
    private static final int ITERATIONS = 600_000;
    private static final int SALT_BYTES = 16;

    /** Encrypts a key. Takes a fraction of a second. */
    static RecoveryEntry of(SecretsKey key, String passphrase, long nowMs) {
        byte[] random = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(random);
        String salt = HexFormat.of().formatHex(random);
        return new RecoveryEntry(
                nowMs,
                ITERATIONS,
                salt,
                derive(passphrase, salt, ITERATIONS).encrypt(SecretEntries.RECOVERY, key.export()));
    }

    /** Returns the stored entry, or empty if no passphrase is set. */
    static Optional<RecoveryEntry> in(SecretView view) {
        return Optional.ofNullable(view.stored().values().get(SecretEntries.RECOVERY))
                .map(RecoveryEntry::decode);
    }

    static RecoveryEntry decode(String text) {
        String[] fields = text.split(" ", -1);
        return new RecoveryEntry(
                Long.parseLong(fields[0]), Integer.parseInt(fields[1]), fields[2], fields[3]);
    }

    String encode() {
        return setMs + " " + iterations + " " + salt + " " + encryptedKey;
    }

    /** Returns the key, or empty if the passphrase is incorrect. */
    Optional<SecretsKey> open(String passphrase) {
        return derive(passphrase, salt, iterations)
                .decrypt(SecretEntries.RECOVERY, encryptedKey)
                .map(SecretsKey::parse);
    }

    /** Makes a passphrase independent of the keyboard, editor or clipboard that it came from. */
    static String normalize(String passphrase) {
        return Normalizer.normalize(passphrase, Normalizer.Form.NFKC).strip();
    }

    private static SecretsKey derive(String passphrase, String salt, int iterations) {
        try {
            return new SecretsKey(
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(
                                    new PBEKeySpec(
                                            normalize(passphrase).toCharArray(),
                                            HexFormat.of().parseHex(salt),
                                            iterations,
                                            SecretsKey.BYTES * Byte.SIZE))
                            .getEncoded());
        } catch (GeneralSecurityException e) {
            throw Reason.FAILED
                    .because("KEY_DERIVATION_FAILED", "Cannot derive a key: {0}", e)
                    .causedBy(e);
        }
    }
}
