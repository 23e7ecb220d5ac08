package io.waystation.wire;

/**
 * Parses and formats decimal numbers and ASCII words in byte arrays, without intermediate strings.
 */
final class Decimal {

    /**
     * The result of {@link #parse} for text that is not a number, and for {@code Long.MIN_VALUE}
     * itself.
     */
    static final long INVALID = Long.MIN_VALUE;

    private static final String LONG_MIN = "-9223372036854775808";

    private Decimal() {}

    /** Returns the number of characters of a value including its sign, from 1 to 20. */
    static int length(long value) {
        if (value == Long.MIN_VALUE) {
            return LONG_MIN.length();
        }
        int length = value < 0 ? 2 : 1;
        for (long rest = Math.abs(value); rest >= 10; rest /= 10) {
            length++;
        }
        return length;
    }

    /**
     * Writes a value as decimal digits into exactly {@code length} bytes. {@link #length} computes
     * the required number of bytes.
     */
    static void put(long value, byte[] out, int start, int length) {
        int at = start + length;
        long rest = value;
        do {
            long next = rest / 10;
            out[--at] = (byte) ('0' + Math.abs(rest - next * 10));
            rest = next;
        } while (rest != 0);
        if (value < 0) {
            out[--at] = '-';
        }
    }

    /** Parses a byte range that contains exactly one number, or returns {@link #INVALID}. */
    static long parse(byte[] in, int start, int length) {
        boolean negative = length > 0 && in[start] == '-';
        int first = negative ? start + 1 : start;
        int end = start + length;
        if (first == end || length > LONG_MIN.length()) {
            return INVALID;
        }
        long value = 0;
        for (int i = first; i < end; i++) {
            int digit = in[i] - '0';
            if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
                return INVALID;
            }
            value = value * 10 + digit;
        }
        return negative ? -value : value;
    }

    static boolean isLongMin(byte[] in, int start, int length) {
        return equalsIgnoreCase(in, start, length, LONG_MIN);
    }

    /** Compares a byte range with a lower-case word, ignoring case. */
    static boolean equalsIgnoreCase(byte[] in, int start, int length, String word) {
        if (length != word.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            int c = in[start + i];
            int lower = c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
            if (lower != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
