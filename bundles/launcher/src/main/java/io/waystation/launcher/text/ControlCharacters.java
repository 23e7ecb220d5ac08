package io.waystation.launcher.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes characters visible that could forge a log line or control a terminal. Stateless. */
public final class ControlCharacters {
    /** Controls except the tab, line separators, and overrides of the text direction. */
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\u2028-\\u202E\\u2066-\\u2069&&[^\\t]]");

    private ControlCharacters() {}

    /** Returns the text as one line, with escapes as in JSON. */
    public static String escape(String text) {
        return escape(text, "\\n");
    }

    /** Escapes everything but line feeds. */
    static String escapeWithinLines(String text) {
        return escape(text, "\n");
    }

    private static String escape(String text, String lineFeed) {
        return UNSAFE.matcher(text)
                .replaceAll(
                        match ->
                                Matcher.quoteReplacement(
                                        escape(match.group().charAt(0), lineFeed)));
    }

    private static String escape(char c, String lineFeed) {
        return switch (c) {
            case '\n' -> lineFeed;
            case '\r' -> "\\r";
            default -> "\\u%04x".formatted((int) c);
        };
    }
}
