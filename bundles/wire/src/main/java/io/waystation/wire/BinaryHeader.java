package io.waystation.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Encodes and decodes the binary header format:
 *
 * <pre>
 * int16  request or response code
 * int8   language
 * int16  version
 * int32  correlation id (opaque)
 * int32  flags
 * int32  length of the remark
 * bytes  remark (UTF-8)
 * int32  total length of the extension fields
 * </pre>
 *
 * <p>The extension fields follow. Each consists of an int16 name length, the name, an int32 value
 * length and the value.
 */
final class BinaryHeader {

    /**
     * The upper 16 bits of all request codes above 32767. A binary header carries only the lower 16
     * bits of a code, so the decoder restores these.
     */
    private static final int LOST_BITS = 3 << 16;

    private static final byte[] NO_TEXT = {};

    private BinaryHeader() {}

    static RemotingCommand decode(byte[] header) {
        ByteBuffer in = ByteBuffer.wrap(header);
        RemotingCommand command = new RemotingCommand(new FieldTable(header));
        try {
            short code = in.getShort();
            int language = in.get();
            int version = in.getShort();
            int opaque = in.getInt();
            int flag = in.getInt();
            command.received(Serialization.BINARY, code, flag, opaque);
            if (!command.isResponse()) {
                command.received(Serialization.BINARY, fullCode(code), flag, opaque);
            }
            command.sender(language, version);
            int remark = length(in, in.getInt(), "remark");
            if (remark > 0) {
                command.remark(new String(header, in.position(), remark, StandardCharsets.UTF_8));
                in.position(in.position() + remark);
            }
            fields(in, command.fields());
        } catch (BufferUnderflowException e) {
            throw new FrameException("binary header is truncated");
        }
        return command;
    }

    private static void fields(ByteBuffer in, FieldTable fields) {
        int length = length(in, in.getInt(), "fields");
        int end = in.position() + length;
        while (in.position() < end) {
            int nameLength = length(in, in.getShort(), "field name");
            int name = in.position();
            in.position(name + nameLength);
            int valueLength = length(in, in.getInt(), "field value");
            int value = in.position();
            in.position(value + valueLength);
            fields.addSpan(name, nameLength, value, valueLength);
        }
        if (in.position() != end) {
            throw new FrameException("field runs over the end of the header");
        }
    }

    private static int length(ByteBuffer in, int length, String what) {
        if (length < 0 || length > in.remaining()) {
            throw new FrameException(what + " length " + length + " is not inside the header");
        }
        return length;
    }

    private static int fullCode(short code) {
        boolean pop = code >= 3442 && code <= 3448;
        boolean lite = code >= 3462 && code <= 3471;
        boolean batchAck = code == 3543;
        return pop || lite || batchAck ? code | LOST_BITS : code;
    }

    static void encode(RemotingCommand command, HeaderBuffer out) {
        out.putShort(command.code());
        out.putByte(command.language());
        out.putShort(command.version());
        out.putInt(command.opaque());
        out.putInt(command.wireFlag());
        String remark = command.remark();
        byte[] text = remark == null ? NO_TEXT : remark.getBytes(StandardCharsets.UTF_8);
        out.putInt(text.length);
        out.put(text);
        int lengthAt = out.length();
        out.putInt(0);
        FieldTable fields = command.fields();
        for (int i = 0; i < fields.count(); i++) {
            out.putShort(fields.nameLength(i));
            out.put(fields.bytes(), fields.nameStart(i), fields.nameLength(i));
            out.putInt(fields.valueLength(i));
            out.put(fields.bytes(), fields.valueStart(i), fields.valueLength(i));
        }
        out.setInt(lengthAt, out.length() - lengthAt - 4);
    }
}
