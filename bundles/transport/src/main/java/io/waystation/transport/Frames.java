package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.CorruptedFrameException;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * What a connection carries after the handshake: length of all that follows it (4 bytes), CRC-32C
 * of all but itself (4), number of the receiver's end of the channel (4), message. Big-endian.
 */
final class Frames {
    /** The largest record, with room for headers and for the smaller records sent with it. */
    static final int MESSAGE_BYTES_MAX = 17 << 20;

    static final int LENGTH_BYTES = 4;
    static final int HEAD_BYTES = 12;

    /** Not a channel's: its messages are about the connection itself; an empty one is a beat. */
    static final int CONTROL = 0;

    private static final int CHECKSUM_AT = 4;
    private static final int CHANNEL_AT = 8;

    private Frames() {}

    /**
     * @param message stays as it is
     */
    static ByteBuf encode(ByteBufAllocator allocator, int channel, ByteBuffer message) {
        int bytes = HEAD_BYTES + message.remaining();
        ByteBuf frame = allocator.directBuffer(bytes, bytes);
        frame.writeInt(bytes - LENGTH_BYTES).writeInt(0).writeInt(channel);
        frame.writeBytes(message.duplicate());
        return frame.setInt(CHECKSUM_AT, checksum(frame));
    }

    /**
     * Checks a whole frame, and leaves the buffer behind its head.
     *
     * @return the channel's number
     * @throws CorruptedFrameException when it is not what was sent
     */
    static int open(ByteBuf frame) {
        if (frame.readableBytes() < HEAD_BYTES) {
            throw new CorruptedFrameException("a frame of " + frame.readableBytes() + " bytes");
        }
        int start = frame.readerIndex();
        if (frame.getInt(start + CHECKSUM_AT) != checksum(frame)) {
            throw new CorruptedFrameException("a frame with a wrong checksum");
        }
        int channel = frame.getInt(start + CHANNEL_AT);
        frame.skipBytes(HEAD_BYTES);
        return channel;
    }

    private static int checksum(ByteBuf frame) {
        int start = frame.readerIndex();
        CRC32C crc = new CRC32C();
        crc.update(frame.nioBuffer(start, LENGTH_BYTES));
        crc.update(frame.nioBuffer(start + CHANNEL_AT, frame.readableBytes() - CHANNEL_AT));
        return (int) crc.getValue();
    }
}
