package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses a JSON body into {@link JsonObject}s, lists, strings, {@link Long}s, {@link Double}s and
 * booleans. Besides standard JSON it accepts fastjson's object keys and unquoted keys. The nesting
 * depth and the number of values are limited.
 */
final class JsonReader {

    private static final int DEPTH_MAX = 32;
    private static final int VALUES_MAX = 1_000_000;

    private final String in;
    private int at;
    private int depth;
    private int values;

    private JsonReader(String in) {
        this.in = in;
    }

    /**
     * Parses a body that consists of one object.
     *
     * @throws BodyException if the body is malformed or not an object
     */
    static JsonObject object(byte[] body) {
        JsonReader reader = new JsonReader(new String(body, StandardCharsets.UTF_8));
        Object value = reader.value();
        reader.skipSpace();
        if (reader.at < reader.in.length()) {
            throw reader.malformed("trailing text");
        }
        if (!(value instanceof JsonObject)) {
            throw new BodyException("not a JSON object");
        }
        return (JsonObject) value;
    }

    private @Nullable Object value() {
        if (++values > VALUES_MAX) {
            throw malformed("more than " + VALUES_MAX + " values");
        }
        switch (peek()) {
            case '{':
                return objectValue();
            case '[':
                return listValue();
            case '"':
                return string();
            default:
                return word(bareWord());
        }
    }

    private JsonObject objectValue() {
        open();
        JsonObject object = new JsonObject();
        if (peek() == '}') {
            close();
            return object;
        }
        do {
            Object key = key();
            if (peek() != ':') {
                throw malformed("':' expected");
            }
            at++;
            object.put(key, value());
        } while (hasNextMember('}'));
        return object;
    }

    private Object key() {
        switch (peek()) {
            case '"':
                return string();
            case '{':
                return objectValue();
            default:
                return bareWord();
        }
    }

    private List<@Nullable Object> listValue() {
        open();
        List<@Nullable Object> list = new ArrayList<>();
        if (peek() == ']') {
            close();
            return list;
        }
        do {
            list.add(value());
        } while (hasNextMember(']'));
        return list;
    }

    private void open() {
        at++;
        if (++depth > DEPTH_MAX) {
            throw malformed("nested deeper than " + DEPTH_MAX);
        }
    }

    private void close() {
        at++;
        depth--;
    }

    private boolean hasNextMember(char end) {
        char c = peek();
        if (c == ',') {
            at++;
            return true;
        }
        if (c != end) {
            throw malformed("',' or '" + end + "' expected");
        }
        close();
        return false;
    }

    private void skipSpace() {
        while (at < in.length() && in.charAt(at) <= ' ') {
            at++;
        }
    }

    /** Skips whitespace and returns the next character without consuming it. */
    private char peek() {
        skipSpace();
        if (at == in.length()) {
            throw malformed("cut short");
        }
        return in.charAt(at);
    }

    private String bareWord() {
        int start = at;
        while (at < in.length() && isWordChar(in.charAt(at))) {
            at++;
        }
        if (at == start) {
            throw malformed("value expected");
        }
        return in.substring(start, at);
    }

    private static boolean isWordChar(char c) {
        return (c >= '0' && c <= '9')
                || (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || c == '-'
                || c == '+'
                || c == '.'
                || c == '_';
    }

    private @Nullable Object word(String word) {
        switch (word) {
            case "null":
                return null;
            case "true":
                return true;
            case "false":
                return false;
            default:
                return number(word);
        }
    }

    private Object number(String word) {
        try {
            boolean isInteger = word.indexOf('.') < 0 && word.indexOf('e') < 0;
            if (isInteger && word.indexOf('E') < 0) {
                return Long.valueOf(word);
            }
            return Double.valueOf(word);
        } catch (NumberFormatException e) {
            throw malformed("invalid number or literal");
        }
    }

    private String string() {
        at++;
        int start = at;
        while (at < in.length() && in.charAt(at) != '"' && in.charAt(at) != '\\') {
            at++;
        }
        if (at < in.length() && in.charAt(at) == '"') {
            return in.substring(start, at++);
        }
        StringBuilder text = new StringBuilder(in.substring(start, at));
        while (at < in.length() && in.charAt(at) != '"') {
            char c = in.charAt(at++);
            text.append(c == '\\' ? escaped() : c);
        }
        if (at == in.length()) {
            throw malformed("unterminated string");
        }
        at++;
        return text.toString();
    }

    private char escaped() {
        char kind = at < in.length() ? in.charAt(at++) : 0;
        switch (kind) {
            case '"':
            case '\\':
            case '/':
                return kind;
            case 'b':
                return '\b';
            case 'f':
                return '\f';
            case 'n':
                return '\n';
            case 'r':
                return '\r';
            case 't':
                return '\t';
            case 'u':
                return hex4();
            default:
                throw malformed("unknown escape");
        }
    }

    private char hex4() {
        int value = 0;
        for (int i = 0; i < 4; i++) {
            int digit = at < in.length() ? Character.digit(in.charAt(at++), 16) : -1;
            if (digit < 0) {
                throw malformed("bad \\u escape");
            }
            value = value << 4 | digit;
        }
        return (char) value;
    }

    private BodyException malformed(String what) {
        return new BodyException(what + " at character " + at);
    }
}
