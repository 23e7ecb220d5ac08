package io.waystation.transport.tls;

import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.internal.tls.TlsPolicy;

import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The stored form of the TLS files that hold a private key. The first line is the encrypted
 * content. The following lines repeat what a node must know even without the key: the TLS mode and
 * the identity of the CA. Not thread-safe.
 */
final class EncryptedFiles {
    private static final String NAME = "tls";
    private static final String OUTLINE = "(mode|lineage|revision)=.*";

    private final KeyRing ring;
    private boolean isEnabled;

    /** The last encrypted line. Reusing it gives both copies of the state the same bytes. */
    private String last = "";

    EncryptedFiles(KeyRing ring) {
        this.ring = ring;
    }

    /** Encrypts all later writes. Reading an encrypted file does the same. */
    void enable() {
        isEnabled = true;
    }

    /** Returns the id of the key for the next write, or empty if it is not encrypted. */
    Optional<String> keyId() {
        return isEnabled ? Optional.of(ring.current().id()) : Optional.empty();
    }

    String encode(String text) {
        if (!isEnabled) {
            return text;
        }
        SecretsKey key = ring.current();
        if (!key.decrypt(NAME, last).equals(Optional.of(text))) {
            last = key.encrypt(NAME, text);
        }
        return text.lines()
                .filter(line -> line.matches(OUTLINE))
                .map(line -> line + "\n")
                .collect(Collectors.joining("", last + "\n", ""));
    }

    /** Returns the content, or empty if it is damaged or this node lacks its key. */
    Optional<String> decode(String stored) {
        if (!SecretsKey.isEncrypted(stored)) {
            return Optional.of(stored);
        }
        isEnabled = true;
        String line = stored.lines().findFirst().orElseThrow();
        Optional<String> text = ring.decrypt(NAME, line);
        if (text.isPresent()) {
            last = line;
        }
        return text;
    }

    /** Returns whether a file is encrypted with a key that this node lacks. */
    boolean lacksKey(String stored) {
        return decode(stored).isEmpty() && SecretsKey.idIn(stored).flatMap(ring::find).isEmpty();
    }

    /** Returns an unencrypted field of a stored state, or an empty string. */
    static String field(String stored, String name) {
        return stored.lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Returns the mode of a stored state. An unreadable one counts as the strictest. */
    static TlsPolicy mode(String stored) {
        for (TlsPolicy mode : TlsPolicy.values()) {
            if (mode.label().equals(field(stored, "mode"))) {
                return mode;
            }
        }
        return TlsPolicy.ENFORCING;
    }
}
