package io.waystation.console;

import java.util.regex.Pattern;

/** Searches the text of a page or a response, and compares the numbers in it exactly. */
final class ShownText {

    /** No digit, decimal point, group separator or minus sign precedes the start of a number. */
    private static final String NUMBER_START = "(?<!\\d)(?<!\\d[.,])(?<!(?<![\\p{L}\\d])-)";

    private static final String NUMBER_END = "(?![.,]?\\d)";

    private ShownText() {}

    /**
     * Returns whether the text contains the expected text, other than as a part of a longer number.
     * For example, "0" matches neither "10" nor "0.5", and "n1" does not match "n10".
     */
    static boolean contains(String text, String expected) {
        String start = expected.matches("(?s)\\d.*") ? NUMBER_START : "";
        String end = expected.matches("(?s).*\\d[.,]?") ? NUMBER_END : "";
        return Pattern.compile(start + Pattern.quote(expected) + end).matcher(text).find();
    }
}
