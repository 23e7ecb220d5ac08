package io.waystation.broker.group.config;

import io.waystation.spi.Check;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Parses the setting that defines the durations of RocketMQ's delay levels, such as {@code 1s 5s
 * 10s 30s 1m}.
 */
public final class DelayLevels {
    /** RocketMQ's default delay levels. */
    public static final String DEFAULT =
            "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h";

    private DelayLevels() {}

    /**
     * Parses a whitespace-separated list of durations.
     *
     * @return the delay of each level in milliseconds, starting with level 1
     * @throws io.waystation.spi.WaystationException if an entry is not a valid duration
     */
    public static List<Long> parse(String text) {
        List<Long> levels = new ArrayList<>();
        for (String level : text.trim().split("\\s+", -1)) {
            boolean isLevel = level.matches("[0-9]{1,6}[smhd]");
            Check.input(
                    isLevel,
                    "broker.delay.levels: '%s' is not a duration such as 10s, 5m or 1h",
                    level);
            long number = Long.parseLong(level.substring(0, level.length() - 1));
            levels.add(unit(level.charAt(level.length() - 1)).toMillis(number));
        }
        return List.copyOf(levels);
    }

    private static TimeUnit unit(char letter) {
        return switch (letter) {
            case 's' -> TimeUnit.SECONDS;
            case 'm' -> TimeUnit.MINUTES;
            case 'h' -> TimeUnit.HOURS;
            default -> TimeUnit.DAYS;
        };
    }
}
