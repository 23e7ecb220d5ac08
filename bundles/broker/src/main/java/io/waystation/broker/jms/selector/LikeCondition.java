package io.waystation.broker.jms.selector;

import io.waystation.wire.CodedMessage;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/**
 * A {@code LIKE} condition of a message selector. It replaces the selector library's
 * implementation, whose regular expression backtracks exponentially in the number of {@code %}
 * wildcards and would stall the group's thread. This implementation never backtracks into a pattern
 * segment that has already matched.
 */
record LikeCondition(String identifier, Pattern pattern) {
    static final int NO_ESCAPE = -1;

    private static final int CHARS_MAX = 512;

    static LikeCondition of(String identifier, String like, int escape) {
        if (like.length() > CHARS_MAX) {
            throw SelectorSource.invalid(
                    CodedMessage.of(
                            "SELECTOR_LIKE_TOO_LONG",
                            "a LIKE pattern exceeds {0} characters",
                            CHARS_MAX));
        }
        StringBuilder regex = new StringBuilder("(?>");
        int[] characters = like.codePoints().toArray();
        for (int i = 0; i < characters.length; i++) {
            boolean isEscaped = characters[i] == escape && i + 1 < characters.length;
            int character = characters[isEscaped ? ++i : i];
            if (!isEscaped && character == '%') {
                regex.append(")(?>.*?");
            } else if (!isEscaped && character == '_') {
                regex.append('.');
            } else {
                regex.append("\\x{").append(Integer.toHexString(character)).append('}');
            }
        }
        return new LikeCondition(identifier, Pattern.compile(regex + "\\z)", Pattern.DOTALL));
    }

    /**
     * Returns whether the value matches the pattern, or null (SQL's unknown) if the value is
     * missing.
     */
    @Nullable Boolean evaluate(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        return value instanceof String text && pattern.matcher(text).matches();
    }
}
