package io.waystation.webapp.ui;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares strings case-insensitively and their embedded numbers numerically, so n2 precedes n10.
 * Stateless.
 */
final class NaturalOrder {
    private static final Pattern TOKEN = Pattern.compile("(\\d{1,20})|\\D");

    private NaturalOrder() {}

    static int compare(String first, String second) {
        Matcher left = TOKEN.matcher(first);
        Matcher right = TOKEN.matcher(second);
        while (left.find()) {
            if (!right.find()) {
                return 1;
            }
            int order =
                    left.group(1) != null && right.group(1) != null
                            ? new BigInteger(left.group()).compareTo(new BigInteger(right.group()))
                            : left.group().compareToIgnoreCase(right.group());
            if (order != 0) {
                return order;
            }
        }
        return right.find() ? -1 : 0;
    }
}
