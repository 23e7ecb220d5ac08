package io.waystation.launcher.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes characters that could forge a log line or control a terminal. Stateless. */
public final class ControlCharacters {
    /**
     * Matches control characters other than tab, Unicode line separators, and bidirectional
     * overrides.
     */
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\u2028-\\u202E\\u2066-\\u2069&&[^\\t]]");

    private ControlCharacters() {}

    /** Returns the text as one line, with escapes as in JSON. */
    public static String escape(String text) {
        return escape(text, "\\n");
    }

    /** Escapes all unsafe characters except line feeds. */
    static String escapeWithinLines(String text) {
        return escape(text, "\n");
    }

    private static String escape(String text, String lineFeed) {
        return UNSAFE.matcher(text)
                .replaceAll(match ->
                        Matcher.quoteReplacement(escape(match.group().charAt(0), lineFeed)));
    }

    private static String escape(char c, String lineFeed) {
        return switch (c) {
            case '\n' -> lineFeed;
            case '\r' -> "\\r";
            default -> "\\u%04x".formatted((int) c);
        };
    }
}
