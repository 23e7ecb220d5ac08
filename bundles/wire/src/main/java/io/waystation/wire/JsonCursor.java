package io.waystation.wire;

/**
 * A cursor over the JSON text of a header. After a value has been read, {@link #start} and {@link
 * #length} give its byte range. Strings are unescaped in place, which is safe because the UTF-8
 * result is never longer than the escape sequence. Numbers and literals are returned as text. A
 * nested object or array is skipped and treated as absent.
 */
final class JsonCursor {

    private static final int DEPTH_MAX = 32;

    private final byte[] in;
    private int at;
    private int start;
    private int length;
    private boolean quoted;

    JsonCursor(byte[] text) {
        in = text;
    }

    /** Returns the index at which the most recently read string or value starts. */
    int start() {
        return start;
    }

    /** Returns the length in bytes of the most recently read string or value. */
    int length() {
        return length;
    }

    /** Returns whether the last value was {@code null} or a nested object or array. */
    boolean isAbsent() {
        return !quoted && (length == 0 || Decimal.equalsIgnoreCase(in, start, length, "null"));
    }

    void expect(char c) {
        if (!skipIf(c)) {
            throw malformed("'" + c + "' expected");
        }
    }

    /**
     * Skips whitespace, then consumes the given character if it is next. Returns whether it was
     * consumed.
     */
    boolean skipIf(char c) {
        if (peek() != c) {
            return false;
        }
        at++;
        return true;
    }

    /**
     * Consumes the separator after a member. Returns true for a comma and false for the closing
     * character.
     */
    boolean hasNextMember(char close) {
        if (skipIf(',')) {
            return true;
        }
        expect(close);
        return false;
    }

    void expectEnd() {
        if (peek() != 0) {
            throw malformed("more text after the header");
        }
    }

    private byte peek() {
        while (at < in.length && (in[at] == ' ' || (in[at] >= '\t' && in[at] <= '\r'))) {
            at++;
        }
        return at < in.length ? in[at] : 0;
    }

    void value() {
        byte first = peek();
        if (first == '"') {
            string();
        } else if (first == '{' || first == '[') {
            skipNested();
        } else {
            word();
        }
    }

    private void word() {
        quoted = false;
        start = at;
        while (at < in.length && isWordByte(in[at])) {
            at++;
        }
        length = at - start;
        if (length == 0) {
            throw malformed("value expected");
        }
    }

    private static boolean isWordByte(byte b) {
        return (b >= '0' && b <= '9')
                || (b >= 'a' && b <= 'z')
                || (b >= 'A' && b <= 'Z')
                || b == '-'
                || b == '+'
                || b == '.';
    }

    private void skipNested() {
        int depth = 0;
        do {
            byte b = peek();
            if (b == '"') {
                string();
                continue;
            }
            if (b == 0) {
                throw malformed("unterminated object or array");
            }
            at++;
            if (b == '{' || b == '[') {
                depth++;
            } else if (b == '}' || b == ']') {
                depth--;
            }
            if (depth > DEPTH_MAX) {
                throw malformed("nested deeper than " + DEPTH_MAX);
            }
        } while (depth > 0);
        quoted = false;
        start = at;
        length = 0;
    }

    void string() {
        expect('"');
        quoted = true;
        start = at;
        while (at < in.length && in[at] != '"' && in[at] != '\\') {
            at++;
        }
        int out = at;
        while (at < in.length && in[at] != '"') {
            if (in[at] == '\\') {
                out = escape(out);
            } else {
                in[out++] = in[at++];
            }
        }
        if (at == in.length) {
            throw malformed("unterminated string");
        }
        at++;
        length = out - start;
    }

    /**
     * Decodes the escape sequence at the cursor, and writes the result into the same array at index
     * {@code out}. Returns the next write index.
     */
    private int escape(int out) {
        if (at + 1 >= in.length) {
            throw malformed("unterminated string");
        }
        byte kind = in[at + 1];
        at += 2;
        switch (kind) {
            case '"':
            case '\\':
            case '/':
                return put(out, kind);
            case 'b':
                return put(out, '\b');
            case 'f':
                return put(out, '\f');
            case 'n':
                return put(out, '\n');
            case 'r':
                return put(out, '\r');
            case 't':
                return put(out, '\t');
            case 'u':
                return putCodePoint(out, codePoint());
            default:
                throw malformed("unknown escape");
        }
    }

    private int codePoint() {
        int unit = hex4();
        boolean pair =
                Character.isHighSurrogate((char) unit)
                        && at + 6 <= in.length
                        && in[at] == '\\'
                        && in[at + 1] == 'u';
        if (!pair) {
            return unit;
        }
        int before = at;
        at += 2;
        int low = hex4();
        if (Character.isLowSurrogate((char) low)) {
            return Character.toCodePoint((char) unit, (char) low);
        }
        at = before;
        return unit;
    }

    private int hex4() {
        if (at + 4 > in.length) {
            throw malformed("unterminated string");
        }
        int value = 0;
        for (int end = at + 4; at < end; at++) {
            int digit = Character.digit((char) (in[at] & 0xff), 16);
            if (digit < 0) {
                throw malformed("bad \\u escape");
            }
            value = value << 4 | digit;
        }
        return value;
    }

    private int putCodePoint(int out, int c) {
        if (c < 0x80) {
            return put(out, c);
        }
        if (c < 0x800) {
            return put(put(out, 0xc0 | c >> 6), 0x80 | (c & 0x3f));
        }
        if (c < 0x10000) {
            if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
                return put(out, '?');
            }
            int second = put(put(out, 0xe0 | c >> 12), 0x80 | (c >> 6 & 0x3f));
            return put(second, 0x80 | (c & 0x3f));
        }
        int second = put(put(out, 0xf0 | c >> 18), 0x80 | (c >> 12 & 0x3f));
        return put(put(second, 0x80 | (c >> 6 & 0x3f)), 0x80 | (c & 0x3f));
    }

    private int put(int out, int value) {
        in[out] = (byte) value;
        return out + 1;
    }

    private FrameException malformed(String what) {
        return new FrameException("JSON header: " + what + " at byte " + at);
    }
}
