package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.CorruptedFrameException;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Encodes and verifies the frames that a connection carries after the handshake. Integers are
 * big-endian.
 *
 * <pre>
 * int32  frame length, excluding this field
 * int32  CRC-32C of all other fields
 * int32  id of the receiver's channel endpoint; negated if the message is encrypted
 * bytes  message
 * </pre>
 */
final class Frames {
    /**
     * The maximum size of a message between nodes. It fits the largest log record, with room for
     * headers and for smaller records in the same message.
     */
    static final int MESSAGE_BYTES_MAX = 17 << 20;

    static final int LENGTH_BYTES = 4;
    static final int HEADER_BYTES = 12;

    /**
     * The endpoint id of control frames, which concern the connection itself. An empty control
     * frame is a heartbeat.
     */
    static final int CONTROL = 0;

    private static final int CHECKSUM_OFFSET = 4;
    private static final int CHANNEL_OFFSET = 8;

    private Frames() {}

    /**
     * Encodes a frame.
     *
     * @param message the payload; its position is not changed
     */
    static ByteBuf encode(ByteBufAllocator allocator, int channel, ByteBuffer message) {
        int bytes = HEADER_BYTES + message.remaining();
        ByteBuf frame = allocator.directBuffer(bytes, bytes);
        frame.writeInt(bytes - LENGTH_BYTES).writeInt(0).writeInt(channel);
        frame.writeBytes(message.duplicate());
        return frame.setInt(CHECKSUM_OFFSET, checksum(frame));
    }

    /**
     * Verifies a complete frame and advances the reader index past its header.
     *
     * @return the id of the receiving endpoint
     * @throws CorruptedFrameException if the frame is too short or its checksum is wrong
     */
    static int readHeader(ByteBuf frame) {
        if (frame.readableBytes() < HEADER_BYTES) {
            throw new CorruptedFrameException("a frame of " + frame.readableBytes() + " bytes");
        }
        int start = frame.readerIndex();
        if (frame.getInt(start + CHECKSUM_OFFSET) != checksum(frame)) {
            throw new CorruptedFrameException("a frame with a wrong checksum");
        }
        int channel = frame.getInt(start + CHANNEL_OFFSET);
        frame.skipBytes(HEADER_BYTES);
        return channel;
    }

    private static int checksum(ByteBuf frame) {
        int start = frame.readerIndex();
        CRC32C crc = new CRC32C();
        crc.update(frame.nioBuffer(start, LENGTH_BYTES));
        crc.update(frame.nioBuffer(start + CHANNEL_OFFSET, frame.readableBytes() - CHANNEL_OFFSET));
        return (int) crc.getValue();
    }
}
