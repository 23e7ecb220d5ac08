package io.waystation.management.monitoring.alert;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Rounds sizes and durations for a reader. */
public final class Amounts {
    private static final List<String> BYTE_UNITS =
            List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
    private static final List<String> TIME_UNITS = List.of("d", "h", "min", "s");
    private static final List<String> CHINESE_TIME_UNITS = List.of("天", "小时", "分钟", "秒");

    private Amounts() {}

    /** Formats a size in its largest unit, such as 1.5 MiB. */
    public static String bytes(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(
                Locale.ROOT, "%,.1f %s", bytes / Math.pow(1024, unit), BYTE_UNITS.get(unit));
    }

    /** Formats a duration in its two largest units, such as 2 h 5 min. */
    static String duration(Duration time, Locale locale) {
        List<String> units =
                locale.getLanguage().equals(Locale.CHINESE.getLanguage())
                        ? CHINESE_TIME_UNITS
                        : TIME_UNITS;
        long[] parts = {
            time.toDays(), time.toHoursPart(), time.toMinutesPart(), time.toSecondsPart()
        };
        for (int i = 0; i < parts.length - 1; i++) {
            if (parts[i] > 0) {
                String rest = parts[i + 1] == 0 ? "" : " " + parts[i + 1] + " " + units.get(i + 1);
                return parts[i] + " " + units.get(i) + rest;
            }
        }
        String seconds = String.format(Locale.ROOT, "%.1f", time.toMillis() / 1000.0);
        return seconds.replace(".0", "") + " " + units.getLast();
    }
}
