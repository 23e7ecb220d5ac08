package io.waystation.spi.settings.data;

/**
 * The age at which consumed messages are deleted while {@link #KEY} is not set. Stateless.
 *
 * <p>Logs and the reports between nodes record that state as {@link #HOURS} with the origin {@code
 * default}. Releases up to 1.2.0 wrote the same, and can read only a number (decision 0016).
 */
public final class DefaultAge {
    /** The setting that replaces the default age. */
    public static final String KEY = "broker.retention.hours";

    /** The default age in hours. */
    public static final long HOURS = 72;

    private static final String RECORDED = Long.toString(HOURS);
    private static final String ORIGIN = "default";

    private DefaultAge() {}

    /** Returns any data setting in the form in which it is recorded. */
    public static DataSetting toRecorded(String key, DataSetting setting) {
        return key.equals(KEY) && setting.value().isEmpty()
                ? new DataSetting(RECORDED, setting.version(), ORIGIN, setting.requested())
                : setting;
    }

    /** Reverses {@link #toRecorded}, except that it does not restore the origin. */
    public static DataSetting fromRecorded(String key, DataSetting setting) {
        return key.equals(KEY)
                        && setting.value().equals(RECORDED)
                        && setting.origin().equals(ORIGIN)
                ? new DataSetting("", setting.version(), ORIGIN, setting.requested())
                : setting;
    }
}
