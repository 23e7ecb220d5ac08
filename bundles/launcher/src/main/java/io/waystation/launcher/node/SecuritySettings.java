package io.waystation.launcher.node;

import static io.waystation.launcher.node.RecordedSettings.text;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Knows which changes of a node's settings weaken its security. Stateless. */
final class SecuritySettings {
    /** The values of each setting, from the weakest to the strongest. */
    private static final Map<String, List<String>> LEVELS =
            Map.of(
                    "tls.mode", List.of("disabled", "permissive", "enforcing"),
                    "console.tls", List.of("false", "true"),
                    "console.insecure", List.of("true", "false"),
                    "api.enabled", List.of("true", "false"),
                    "metrics.openToLoopback", List.of("true", "false"));

    /** The settings that protect while they name a file, each with those that belong to it. */
    private static final Map<String, List<String>> FILES =
            Map.of(
                    "tls.trust", List.of(),
                    "tls.certificate", List.of("tls.key", "tls.passwordFile"),
                    "console.tls.keystore", List.of("console.tls.passwordFile"),
                    "backup.passphraseFile", List.of());

    private SecuritySettings() {}

    /**
     * Compares the entries of two settings files, and returns the values that the second weakens.
     */
    static Map<String, String> weakened(Map<String, String> before, Map<String, String> after) {
        Map<String, String> stronger = new TreeMap<>();
        LEVELS.forEach((key, levels) -> {
            if (levels.indexOf(text(after, key)) < levels.indexOf(text(before, key))) {
                stronger.put(key, text(before, key));
            }
        });
        FILES.forEach((key, parts) -> {
            if (text(after, key).isEmpty() && !text(before, key).isEmpty()) {
                Stream.concat(Stream.of(key), parts.stream())
                        .filter(before::containsKey)
                        .forEach(each -> stronger.put(each, before.getOrDefault(each, "")));
            }
        });
        return stronger;
    }
}
