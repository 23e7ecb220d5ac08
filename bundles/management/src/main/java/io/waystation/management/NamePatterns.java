package io.waystation.management;

import java.util.regex.Pattern;

/**
 * The patterns by which operators select names: a name, {@code prefix*} or {@code *}. Stateless.
 */
public final class NamePatterns {
    private static final Pattern SYNTAX = Pattern.compile("\\*|[^*>,\\p{Cc}]{1,255}\\*?");

    private NamePatterns() {}

    public static boolean isValid(String pattern) {
        return SYNTAX.matcher(pattern).matches();
    }

    public static boolean matches(String pattern, String name) {
        return pattern.endsWith("*")
                ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
                : name.equals(pattern);
    }
}
