package io.waystation.management.cluster.settings;

import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.data.DefaultAge;
import io.waystation.spi.settings.Setting;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the values that a node's settings give to the group options which the configuration
 * document does not set. A restore needs them, because new nodes may have other settings, such as a
 * shorter retention. Stateless.
 */
public final class GroupDefaults {
    private static final Map<String, String> NODE_KEYS =
            Map.of(
                    "minInSync", "broker.minInSync",
                    "belowMinimum", "broker.belowMinimum",
                    "inSyncLagMs", "broker.inSyncLagMs",
                    "retentionHours", "broker.retention.hours",
                    "retentionBytes", "broker.retention.bytes");

    private GroupDefaults() {}

    /** Returns the group option that overrides a node setting, if there is one. */
    public static Optional<String> optionOf(String nodeKey) {
        return NODE_KEYS.keySet().stream()
                .filter(option -> nodeKey.equals(NODE_KEYS.get(option)))
                .findFirst();
    }

    /** Returns the defaults by option name, given a node's settings. */
    public static Map<String, String> of(Map<String, String> settings) {
        Map<String, String> defaults = new TreeMap<>();
        NODE_KEYS.forEach((option, key) -> {
            Setting setting = SettingsCatalog.get(key);
            defaults.put(
                    option, setting.normalize(settings.getOrDefault(key, setting.defaultText())));
        });
        return defaults;
    }

    /**
     * Returns the defaults that a backup has recorded. Releases up to 1.2.0 recorded an age limit
     * that was not set as its number of hours, so that number must not become a limit on unread
     * messages.
     */
    public static Map<String, String> ofRecorded(Map<String, String> recorded) {
        Map<String, String> defaults = new TreeMap<>(recorded);
        defaults.replace("retentionHours", Long.toString(DefaultAge.HOURS), "");
        return defaults;
    }

    /** Returns the defaults by option name, given the text of a settings file. */
    public static Map<String, String> ofFile(String text) {
        Map<String, String> settings = new TreeMap<>();
        text.lines()
                .map(line -> line.split("[=:]", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> settings.put(parts[0].strip(), parts[1].strip()));
        return of(settings);
    }
}
