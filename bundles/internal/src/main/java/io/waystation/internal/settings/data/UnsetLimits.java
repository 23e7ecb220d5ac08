package io.waystation.internal.settings.data;

import java.util.Map;

/**
 * Converts the limits that have no value by default. Stateless.
 *
 * <p>Logs and the reports between nodes record such a limit as its former default, with the origin
 * {@code default}. Releases up to 1.2.0 wrote the same, and can read only a number
 * (docs/design/formats.md#reading-older-data).
 */
public final class UnsetLimits {
    private static final Map<String, String> RECORDED =
            Map.of(
                    DefaultAge.KEY,
                    Long.toString(DefaultAge.HOURS),
                    "broker.transaction.checksMax",
                    "15",
                    "broker.transaction.hoursMax",
                    "72");
    private static final String ORIGIN = "default";

    private UnsetLimits() {}

    /** Returns any data setting in the form in which it is recorded. */
    public static DataSetting toRecorded(String key, DataSetting setting) {
        String recorded = RECORDED.get(key);
        return recorded != null && setting.value().isEmpty()
                ? new DataSetting(recorded, setting.version(), ORIGIN, setting.requested())
                : setting;
    }

    /** Reverses {@link #toRecorded}, except that it does not restore the origin. */
    public static DataSetting fromRecorded(String key, DataSetting setting) {
        return setting.value().equals(RECORDED.get(key)) && setting.origin().equals(ORIGIN)
                ? new DataSetting("", setting.version(), ORIGIN, setting.requested())
                : setting;
    }
}
