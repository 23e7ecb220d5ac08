package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.page.ExtendedClientDetails;

import io.waystation.management.monitoring.alert.Amounts;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;

/**
 * Formats values for display. Times use the browser's time zone, so callers must hold the Vaadin
 * session lock. A negative quantity means that the value is unknown.
 */
public final class Formats {
    /** The placeholder for a missing value. */
    public static final String NONE = "–";

    private static final char NO_BREAK_SPACE = 0xA0;
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);
    private static final DateTimeFormatter MILLIS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT);

    private Formats() {}

    /** Returns the browser's time zone, or its current offset if Java does not know the zone. */
    public static ZoneId zone() {
        ExtendedClientDetails browser = UI.getCurrent().getPage().getExtendedClientDetails();
        try {
            return ZoneId.of(Objects.requireNonNullElse(browser.getTimeZoneId(), ""));
        } catch (DateTimeException unknown) {
            return ZoneOffset.ofTotalSeconds(browser.getTimezoneOffset() / 1000);
        }
    }

    /** Formats epoch milliseconds to the second; 0 means unknown. */
    public static String time(long epochMs) {
        return format(SECONDS, epochMs);
    }

    /** Formats an ISO 8601 instant; an empty string means unknown. */
    public static String time(String instant) {
        return instant.isEmpty() ? NONE : time(Instant.parse(instant).toEpochMilli());
    }

    public static String preciseTime(long epochMs) {
        return format(MILLIS, epochMs);
    }

    private static String format(DateTimeFormatter format, long epochMs) {
        return epochMs <= 0 ? NONE : format.format(Instant.ofEpochMilli(epochMs).atZone(zone()));
    }

    public static String number(long value) {
        return value < 0 ? NONE : String.format(Locale.ROOT, "%,d", value);
    }

    public static String decimal(double value) {
        return value < 0 ? NONE : String.format(Locale.ROOT, "%,.1f", value);
    }

    public static String rate(double perSecond) {
        return perSecond < 0 ? NONE : decimal(perSecond) + "/s";
    }

    public static String bytes(long bytes) {
        return bytes < 0 ? NONE : Amounts.bytes(bytes);
    }

    /**
     * Formats a duration in milliseconds using its two largest units, such as hours and minutes.
     */
    public static String duration(long ms) {
        UI ui = UI.getCurrent();
        Duration time = Duration.ofMillis(ms);
        if (time.toDays() > 0) {
            return units(ui, "days", time.toDays(), time.toHoursPart());
        }
        if (time.toHours() > 0) {
            return units(ui, "hours", time.toHours(), time.toMinutesPart());
        }
        if (time.toMinutes() > 0) {
            return units(ui, "minutes", time.toMinutes(), time.toSecondsPart());
        }
        return ms < 0 ? NONE : ui.getTranslation("duration.seconds", ms / 1000.0);
    }

    private static String units(UI ui, String larger, long count, int rest) {
        return ui.getTranslation("duration." + larger + (rest == 0 ? ".whole" : ""), count, rest);
    }

    /** Adds the size or duration to the value of a setting whose name says that it is one. */
    public static String setting(String name, String value) {
        if (!value.matches("[1-9][0-9]{3,17}")) {
            return value;
        }
        if (name.endsWith("Ms")) {
            return value + " (" + duration(Long.parseLong(value)) + ")";
        }
        return name.startsWith("bytes") ? value + " (" + bytes(Long.parseLong(value)) + ")" : value;
    }

    /** Keeps a number and its unit on one line. */
    public static String unbroken(String quantity) {
        return quantity.replace(' ', NO_BREAK_SPACE);
    }

    public static String orNone(String text) {
        return text.isEmpty() ? NONE : text;
    }

    /** Formats a total like {@link #number}, and marks it if it is only a lower bound. */
    public static String total(long value, boolean isComplete) {
        return (isComplete || value < 0 ? "" : "≥ ") + number(value);
    }
}
