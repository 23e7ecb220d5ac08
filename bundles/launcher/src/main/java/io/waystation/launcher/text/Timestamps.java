package io.waystation.launcher.text;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.Locale;

/** Parses timestamps in year-first formats. Stateless. */
public final class Timestamps {
    private static final DateTimeFormatter FORMAT =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern("uuuu-M-d[['T'][' ']['#']H:mm[:ss")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .appendPattern("]][' '][XXX][X]")
                    .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
                    .toFormatter(Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT);

    private Timestamps() {}

    /**
     * Parses a timestamp. The accepted formats are ISO 8601, {@code 2026-12-25 08:52:00}, {@code
     * 2026/12/25 8:52}, and a date without a time.
     *
     * @param zone the time zone to use if the text has no UTC offset
     * @throws java.time.format.DateTimeParseException if the text has any other format
     * @throws IllegalArgumentException if the local time is invalid or ambiguous in the zone, as
     *     during a daylight saving time transition
     */
    public static Instant parse(String text, ZoneId zone) {
        TemporalAccessor parsed = FORMAT.parse(text.strip().replace('/', '-'));
        if (parsed.isSupported(ChronoField.OFFSET_SECONDS)) {
            return Instant.from(parsed);
        }
        LocalDateTime local = LocalDateTime.from(parsed);
        if (zone.getRules().getValidOffsets(local).size() != 1) {
            throw new IllegalArgumentException(
                    text
                            + " falls in a clock change in "
                            + zone
                            + "; add an offset such as +01:00");
        }
        return local.atZone(zone).toInstant();
    }
}
