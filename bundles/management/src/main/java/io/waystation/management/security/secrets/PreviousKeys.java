package io.waystation.management.security.secrets;

import io.waystation.internal.secret.SecretsKey;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretView;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys that rotations have replaced, newest first and encrypted with the current one. With
 * them, the passphrase also recovers what has not been encrypted again yet. Stateless.
 */
final class PreviousKeys {
    private static final int KEYS_MAX = 20;

    private PreviousKeys() {}

    static List<SecretsKey> in(SecretView view, SecretsKey current) {
        String stored = view.stored().values().getOrDefault(SecretEntries.PREVIOUS_KEYS, "");
        return current.decrypt(SecretEntries.PREVIOUS_KEYS, stored).stream()
                .flatMap(String::lines)
                .map(SecretsKey::parse)
                .toList();
    }

    /** Returns the entry's value once the next key replaces the current one. */
    static String after(SecretView view, SecretsKey current, SecretsKey next) {
        return next.encrypt(
                SecretEntries.PREVIOUS_KEYS,
                Stream.concat(Stream.of(current), in(view, current).stream())
                        .limit(KEYS_MAX)
                        .map(SecretsKey::export)
                        .collect(Collectors.joining("\n")));
    }
}
