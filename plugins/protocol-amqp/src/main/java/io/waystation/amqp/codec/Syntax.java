package io.waystation.amqp.codec;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import java.nio.charset.StandardCharsets;

/**
 * Checks that bytes are one encoded value. Afterwards no count exceeds what the bytes contain, so a
 * decoder allocates in proportion to them.
 */
final class Syntax {
    static final int DEPTH_MAX = 32;

    /** Elements without a width, such as nulls, cost a client nothing. */
    private static final int EMPTY_ELEMENTS_MAX = 255;

    private final byte[] bytes;
    private int position;

    Syntax(byte[] bytes, int position) {
        this.bytes = bytes;
        this.position = position;
    }

    /** Returns the end of the value, which must not exceed the limit. */
    int check(int limit) {
        value(limit, 0);
        return position;
    }

    /**
     * Returns the bytes of a fixed type's data, or else those of the size that precedes the data.
     */
    static int widthOf(int code) {
        return switch (code) {
            case 0x40, 0x41, 0x42, 0x43, 0x44, 0x45 -> 0;
            case 0x50, 0x51, 0x52, 0x53, 0x54, 0x55, 0x56, 0xa0, 0xa1, 0xa3, 0xc0, 0xc1, 0xe0 -> 1;
            case 0x60, 0x61 -> 2;
            case 0x70, 0x71, 0x72, 0x73, 0x74, 0xb0, 0xb1, 0xb3, 0xd0, 0xd1, 0xf0 -> 4;
            case 0x80, 0x81, 0x82, 0x83, 0x84 -> 8;
            case 0x94, 0x98 -> 16;
            default -> throw malformed("the type code " + code + " is unknown");
        };
    }

    static boolean isSized(int code) {
        return code >= 0xa0;
    }

    static ProtocolException malformed(String cause) {
        return new ProtocolException(Reason.INVALID, "The AMQP data is malformed: " + cause);
    }

    private void value(int limit, int depth) {
        int inner = depth;
        int code = (int) unsigned(1, limit);
        for (; code == 0; code = (int) unsigned(1, limit)) {
            inner = deeper(inner);
            value(limit, inner);
        }
        data(code, limit, inner);
    }

    private void data(int code, int limit, int depth) {
        int width = widthOf(code);
        long size = isSized(code) ? unsigned(width, limit) : width;
        if (size > limit - position) {
            throw malformed("a value is truncated");
        }
        int end = position + (int) size;
        switch (code) {
            case 0xa1, 0xb1 -> text(end);
            case 0xc0, 0xc1, 0xd0, 0xd1 -> compound(code, unsigned(width, end), end, deeper(depth));
            case 0xe0, 0xf0 -> array(unsigned(width, end), end, deeper(depth));
            default -> position = end;
        }
        if (position != end) {
            throw malformed("a size does not match its elements");
        }
    }

    private void text(int end) {
        if (!ByteBufUtil.isText(
                Unpooled.wrappedBuffer(bytes), position, end - position, StandardCharsets.UTF_8)) {
            throw malformed("a string is not UTF-8");
        }
        position = end;
    }

    private void compound(int code, long count, int end, int depth) {
        if ((code & 1) == 1 && count % 2 == 1) {
            throw malformed("a map has a key without a value");
        }
        for (long i = 0; i < count; i++) {
            value(end, depth);
        }
    }

    private void array(long count, int end, int depth) {
        if (count == 0 && position == end) {
            return;
        }
        int inner = depth;
        int code = (int) unsigned(1, end);
        for (; code == 0; code = (int) unsigned(1, end)) {
            inner = deeper(inner);
            value(end, inner);
        }
        if (widthOf(code) == 0 && count > EMPTY_ELEMENTS_MAX) {
            throw malformed("an array has more than " + EMPTY_ELEMENTS_MAX + " empty elements");
        }
        for (long i = 0; i < count; i++) {
            data(code, end, inner);
        }
    }

    private static int deeper(int depth) {
        if (depth == DEPTH_MAX) {
            throw malformed("values are nested more than " + DEPTH_MAX + " levels deep");
        }
        return depth + 1;
    }

    private long unsigned(int width, int limit) {
        if (width > limit - position) {
            throw malformed("a value is truncated");
        }
        position += width;
        return Value.unsigned(bytes, position - width, width);
    }
}
