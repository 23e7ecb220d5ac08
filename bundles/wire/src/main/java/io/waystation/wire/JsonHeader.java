package io.waystation.wire;

import java.nio.charset.StandardCharsets;

/**
 * Encodes and decodes the JSON header format. The header is an object with the fields {@code code},
 * {@code extFields}, {@code flag}, {@code language}, {@code opaque}, {@code remark} and {@code
 * version}.
 */
final class JsonHeader {

    private static final byte[] CODE = ascii("{\"code\":");
    private static final byte[] FIELDS = ascii(",\"extFields\":{");
    private static final byte[] FLAG = ascii("},\"flag\":");
    private static final byte[] LANGUAGE = ascii(",\"language\":\"");
    private static final byte[] OPAQUE = ascii("\",\"opaque\":");
    private static final byte[] REMARK = ascii(",\"remark\":\"");
    private static final byte[] QUOTE = ascii("\"");
    private static final byte[] COLON = ascii("\":\"");
    private static final byte[] VERSION =
            ascii(",\"serializeTypeCurrentRPC\":\"JSON\",\"version\":");
    private static final byte[] JAVA = ascii("JAVA");

    private final byte[] header;
    private final JsonCursor in;
    private final RemotingCommand command;
    private boolean codeSeen;
    private int code;
    private int flag;
    private int opaque;
    private int version;
    private int language = Language.OTHER;

    private JsonHeader(byte[] header) {
        this.header = header;
        in = new JsonCursor(header);
        command = new RemotingCommand(new FieldTable(header));
    }

    /**
     * Decodes a header. The command takes ownership of the array, in which escapes are replaced in
     * place.
     */
    static RemotingCommand decode(byte[] header) {
        return new JsonHeader(header).decode();
    }

    private RemotingCommand decode() {
        in.expect('{');
        for (boolean more = !in.skipIf('}'); more; more = in.hasNextMember('}')) {
            in.string();
            int start = in.start();
            int length = in.length();
            in.expect(':');
            member(start, length);
        }
        in.expectEnd();
        if (!codeSeen) {
            throw new FrameException("JSON header without a code");
        }
        command.received(Serialization.JSON, code, flag, opaque);
        command.sender(language, version);
        return command;
    }

    private void member(int start, int length) {
        if (is(start, length, "code")) {
            code = integer();
            codeSeen = true;
        } else if (is(start, length, "flag")) {
            flag = integer();
        } else if (is(start, length, "opaque")) {
            opaque = integer();
        } else if (is(start, length, "version")) {
            version = integer();
        } else if (is(start, length, "language")) {
            language();
        } else if (is(start, length, "remark")) {
            in.value();
            command.remark(in.isAbsent() ? null : text());
        } else if (is(start, length, "extfields")) {
            extFields();
        } else {
            in.value();
        }
    }

    private boolean is(int start, int length, String name) {
        return Decimal.equalsIgnoreCase(header, start, length, name);
    }

    private int integer() {
        in.value();
        long value = Decimal.parse(header, in.start(), in.length());
        if (value < Integer.MIN_VALUE || value > Integer.MAX_VALUE) {
            throw new FrameException("a number of the JSON header is not an int");
        }
        return (int) value;
    }

    private void language() {
        in.value();
        language = is(in.start(), in.length(), "java") ? Language.JAVA : Language.number(text());
    }

    private String text() {
        return new String(header, in.start(), in.length(), StandardCharsets.UTF_8);
    }

    private void extFields() {
        if (!in.skipIf('{')) {
            in.value();
            return;
        }
        for (boolean more = !in.skipIf('}'); more; more = in.hasNextMember('}')) {
            in.string();
            int start = in.start();
            int length = in.length();
            in.expect(':');
            in.value();
            if (!in.isAbsent()) {
                command.fields().addSpan(start, length, in.start(), in.length());
            }
        }
    }

    static void encode(RemotingCommand command, HeaderBuffer out) {
        out.put(CODE);
        out.putDecimal(command.code());
        out.put(FIELDS);
        FieldTable fields = command.fields();
        for (int i = 0; i < fields.count(); i++) {
            if (i > 0) {
                out.putByte(',');
            }
            out.putByte('"');
            out.putEscaped(fields.bytes(), fields.nameStart(i), fields.nameLength(i));
            out.put(COLON);
            out.putEscaped(fields.bytes(), fields.valueStart(i), fields.valueLength(i));
            out.putByte('"');
        }
        out.put(FLAG);
        out.putDecimal(command.wireFlag());
        out.put(LANGUAGE);
        int language = command.language();
        out.put(language == Language.JAVA ? JAVA : ascii(Language.name(language)));
        out.put(OPAQUE);
        out.putDecimal(command.opaque());
        String remark = command.remark();
        if (remark != null) {
            byte[] text = remark.getBytes(StandardCharsets.UTF_8);
            out.put(REMARK);
            out.putEscaped(text, 0, text.length);
            out.put(QUOTE);
        }
        out.put(VERSION);
        out.putDecimal(command.version());
        out.putByte('}');
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
