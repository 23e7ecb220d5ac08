package io.waystation.management.cluster.settings;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.settings.Setting;

import java.util.List;

/** The settings in a node's file that all nodes of a site should share. Stateless. */
public final class SiteWideSettings {
    /** Their keys, in the order of the catalog. A joining node adopts their values. */
    public static final List<String> KEYS =
            SettingsCatalog.ownedBy(Owner.SITE).stream()
                    .map(Setting::key)
                    .filter(key -> ManagedBy.of(key, false, false) == ManagedBy.FORM)
                    .toList();

    private SiteWideSettings() {}

    /** Returns the keys whose value in effect differs between the nodes that responded. */
    public static List<String> differing(NodeSettingsReport report) {
        return report.settings().stream()
                .filter(setting -> KEYS.contains(setting.declaration().key()) && differs(setting))
                .map(setting -> setting.declaration().key())
                .toList();
    }

    private static boolean differs(SettingState setting) {
        return setting.values().stream()
                        .filter(value -> value.state() != SettingState.State.UNKNOWN)
                        .map(SettingState.Value::effective)
                        .distinct()
                        .count()
                > 1;
    }
}
