package io.waystation.broker.jms.schedule;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a scheduled message. All its copies have the same id. */
record JobId(long dueMs, long payload) {
    private static final int RADIX = 36;
    private static final Pattern FORM = Pattern.compile("([0-9a-z]{1,13})-([0-9a-z]{1,13})");
    private static final JobId NONE = new JobId(0, 0);

    /** Returns whether a text is a job id that ActiveMQ has issued. */
    static boolean isActiveMqs(String text) {
        return text.startsWith("ID:");
    }

    /** Any other text identifies no message. */
    static JobId parse(String text) {
        Matcher parts = FORM.matcher(text);
        try {
            return parts.matches()
                    ? new JobId(
                            Long.parseLong(parts.group(1), RADIX),
                            Long.parseLong(parts.group(2), RADIX))
                    : NONE;
        } catch (NumberFormatException tooLarge) {
            return NONE;
        }
    }

    @Override
    public String toString() {
        return Long.toString(dueMs, RADIX) + "-" + Long.toString(payload, RADIX);
    }
}
