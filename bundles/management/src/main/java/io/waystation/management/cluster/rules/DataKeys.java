package io.waystation.management.cluster.rules;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DefaultAge;
import io.waystation.internal.settings.data.UnsetLimits;
import io.waystation.spi.settings.Setting;

import java.util.Comparator;
import java.util.Map;
import java.util.stream.Collectors;

/** The data settings of the catalog, and how their values are ranked. Stateless. */
public final class DataKeys {
    /** The default of each data setting, by key. */
    static final Map<String, String> DEFAULTS =
            SettingsCatalog.ownedBy(Owner.DATA).stream()
                    .collect(Collectors.toUnmodifiableMap(Setting::key, Setting::defaultText));

    private DataKeys() {}

    /** Returns whether a key names a node setting that the groups' logs own. */
    public static boolean contains(String key) {
        return DEFAULTS.containsKey(key);
    }

    /** Returns whether a broker can use a value that was read from a file or another node. */
    static boolean isValid(String key, String value) {
        return contains(key) && SettingsCatalog.get(key).isNormalized(value);
    }

    static boolean isDefault(String key, String value) {
        return value.equals(DEFAULTS.get(key));
    }

    /** Returns the value that a group has if nobody has set the key. */
    static DataSetting unset(String key) {
        return new DataSetting(DEFAULTS.getOrDefault(key, ""), 0, "default", false);
    }

    /** Returns a setting among the values that a node has reported for a group. */
    static DataSetting reported(Map<String, DataSetting> values, String key) {
        return UnsetLimits.fromRecorded(key, values.getOrDefault(key, unset(key)));
    }

    /**
     * Orders the values of a setting. The later one wins, and then the one that keeps more data.
     */
    static Comparator<DataSetting> precedence(String key) {
        return Comparator.comparingLong(DataSetting::version)
                .thenComparingLong(setting -> rank(key, setting.value()))
                .thenComparing(DataSetting::value)
                .thenComparing(DataSetting::origin);
    }

    private static long rank(String key, String value) {
        return switch (key) {
            // The default keeps more than the same age does if an operator sets it.
            case DefaultAge.KEY ->
                    value.isEmpty()
                            ? 2 * DefaultAge.HOURS + 1
                            : value.equals("0") ? Long.MAX_VALUE : 2 * Long.parseLong(value);
            case "broker.retention.bytes" ->
                    value.equals("0") ? Long.MAX_VALUE : Long.parseLong(value);
            // 0 deletes only consumed messages, so it ranks between 99 and 100.
            case "broker.retention.diskPercent" ->
                    value.equals("0") ? 199 : 2 * Long.parseLong(value);
            case "broker.retention.pendingBytes",
                    "broker.message.bytesMax",
                    "broker.timer.daysMax" ->
                    Long.parseLong(value);
            case "broker.transaction.checksMax", "broker.transaction.hoursMax" ->
                    value.isEmpty() ? Long.MAX_VALUE : Long.parseLong(value);
            default -> isDefault(key, value) ? 0 : 1;
        };
    }
}
