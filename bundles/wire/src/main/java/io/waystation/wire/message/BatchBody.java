package io.waystation.wire.message;

import java.nio.ByteBuffer;

/**
 * A cursor over the messages in the body of a batch send. Not thread-safe. Each message has the
 * following format:
 *
 * <pre>
 * int32  total size, including this field
 * int32  magic number
 * int32  CRC
 * int32  application-defined flag
 * int32  length of the body
 * bytes  body
 * int16  length of the properties
 * bytes  properties
 * </pre>
 */
public final class BatchBody {

    private static final int BYTES_MIN = 5 * Integer.BYTES + Short.BYTES;
    private static final int FLAG = 12;
    private static final int BODY_LENGTH = 16;
    private static final int BODY = 20;

    private final ByteBuffer in;
    private int next;
    private int start;
    private int bodyLength;
    private int propertiesAt;
    private int propertiesLength;

    /**
     * Creates a cursor over the buffer's remaining bytes, without changing its position or limit.
     */
    public BatchBody(ByteBuffer batch) {
        in = batch.slice();
    }

    /**
     * Moves to the next message.
     *
     * @return false after the last one
     * @throws MessageFormatException if the message is truncated or its lengths are inconsistent
     */
    public boolean next() {
        int left = in.limit() - next;
        if (left == 0) {
            return false;
        }
        start = next;
        int size = left < BYTES_MIN ? -1 : in.getInt(start);
        if (size < BYTES_MIN || size > left) {
            throw new MessageFormatException("batch: a message is truncated at byte " + start);
        }
        bodyLength = in.getInt(start + BODY_LENGTH);
        if (bodyLength < 0 || bodyLength > size - BYTES_MIN) {
            throw new MessageFormatException("batch: impossible body length at byte " + start);
        }
        propertiesAt = start + BODY + bodyLength + Short.BYTES;
        propertiesLength = in.getShort(propertiesAt - Short.BYTES);
        if (propertiesLength < 0 || propertiesAt + propertiesLength != start + size) {
            throw new MessageFormatException("batch: lengths do not add up at byte " + start);
        }
        next = start + size;
        return true;
    }

    /** Returns the application-defined flag of the current message. */
    public int flag() {
        return in.getInt(start + FLAG);
    }

    /** Returns a view of the current message's body. */
    public ByteBuffer body() {
        return slice(start + BODY, bodyLength);
    }

    /** Returns a view of the current message's property block. */
    public ByteBuffer properties() {
        return slice(propertiesAt, propertiesLength);
    }

    private ByteBuffer slice(int from, int length) {
        ByteBuffer view = in.duplicate();
        view.limit(from + length).position(from);
        return view.slice();
    }

    /** Appends one message to a batch body. Producers use this to build a batch. */
    public static void append(ByteBuffer out, int flag, ByteBuffer body, ByteBuffer properties) {
        out.putInt(BYTES_MIN + body.remaining() + properties.remaining());
        out.putInt(0).putInt(0).putInt(flag);
        out.putInt(body.remaining()).put(body.duplicate());
        out.putShort((short) properties.remaining()).put(properties.duplicate());
    }
}
