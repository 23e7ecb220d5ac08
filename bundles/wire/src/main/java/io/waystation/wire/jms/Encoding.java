package io.waystation.wire.jms;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Collects the parts of nested values, so that each is copied only once. Not thread-safe. */
final class Encoding {
    private final List<byte[]> parts = new ArrayList<>();
    private int length;

    /** Appends bytes, which must not change until {@link #toBytes} has been called. */
    void add(byte[] part) {
        parts.add(part);
        length = Math.addExact(length, part.length);
    }

    /**
     * Appends a value behind a header, and stores the value's length in the header's last four
     * bytes.
     */
    <T> void addSized(byte[] header, FieldType<T> type, T value) {
        add(header);
        int start = length;
        type.encoder.accept(value, this);
        ByteBuffer.wrap(header).putInt(header.length - Integer.BYTES, length - start);
    }

    byte[] toBytes() {
        byte[] bytes = new byte[length];
        int at = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, bytes, at, part.length);
            at += part.length;
        }
        return bytes;
    }

    ByteBuf toBuffer(ByteBufAllocator allocator) {
        ByteBuf buffer = allocator.ioBuffer(length);
        parts.forEach(buffer::writeBytes);
        return buffer;
    }
}
