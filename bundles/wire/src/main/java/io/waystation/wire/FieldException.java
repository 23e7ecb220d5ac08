package io.waystation.wire;

/** Signals a missing or malformed header field. The response code is INVALID_PARAMETER. */
public final class FieldException extends WireException {

    private static final long serialVersionUID = 1L;
    private static final int SHOWN_CHARS_MAX = 32;

    private final String field;

    private FieldException(String field, String message) {
        super(ResponseCode.INVALID_PARAMETER, message);
        this.field = field;
    }

    static FieldException missing(String field) {
        return new FieldException(field, "field '" + field + "' is missing");
    }

    static FieldException illTyped(String field, String type, String value) {
        return new FieldException(
                field, "field '" + field + "' is not " + type + ": '" + sanitize(value) + "'");
    }

    /** Creates the exception for a field whose value is out of range. */
    public static FieldException outOfRange(String field, String rule) {
        return new FieldException(field, "field '" + field + "' " + rule);
    }

    /** Returns the name of the offending field. */
    public String field() {
        return field;
    }

    /** Truncates a value to 32 characters and replaces those that could break a log line. */
    private static String sanitize(String value) {
        StringBuilder text = new StringBuilder(SHOWN_CHARS_MAX);
        for (int i = 0; i < value.length() && i < SHOWN_CHARS_MAX; i++) {
            char c = value.charAt(i);
            text.append(c < ' ' || c > '~' ? '?' : c);
        }
        return text.append(value.length() > SHOWN_CHARS_MAX ? "..." : "").toString();
    }
}
