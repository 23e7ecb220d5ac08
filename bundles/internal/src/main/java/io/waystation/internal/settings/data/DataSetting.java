package io.waystation.internal.settings.data;

/**
 * The value of a data setting, with its provenance. Immutable.
 *
 * @param value the normalized text; empty for a group option or topic policy that was removed, and
 *     for an age limit that is not set
 * @param version orders the changes of one setting: the time of the change in milliseconds since
 *     the epoch, or 0 for a group's initial value
 * @param origin who or what chose the value, in English
 * @param requested whether an operator asked for it, so that it may delete unread messages
 */
public record DataSetting(String value, long version, String origin, boolean requested) {

    /**
     * Parses the result of {@link #format}.
     *
     * @throws IllegalArgumentException if the text is damaged
     */
    public static DataSetting parse(String text) {
        String[] fields = text.split("\\|", 4);
        if (fields.length < 4) {
            throw new IllegalArgumentException("an entry is incomplete");
        }
        return new DataSetting(
                fields[0], Long.parseLong(fields[1]), fields[3], Boolean.parseBoolean(fields[2]));
    }

    /** Returns {@code value|version|requested|origin}. */
    public String format() {
        return value + "|" + version + "|" + requested + "|" + origin;
    }

    public DataSetting withRequested(boolean isRequested) {
        return new DataSetting(value, version, origin, isRequested);
    }
}
