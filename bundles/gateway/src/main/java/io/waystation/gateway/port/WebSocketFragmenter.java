package io.waystation.gateway.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;

import java.util.List;

/**
 * Cuts a client's WebSocket frames into fragments of what has arrived (RFC 6455, sections 5.2 and
 * 5.4). Netty's decoder, which checks and unmasks them, would collect a frame of any size in memory
 * that no pause limits. Confined to the connection's thread.
 */
final class WebSocketFragmenter extends ByteToMessageDecoder {
    static final int FRAGMENT_BYTES_MAX = 65_535;

    // The bits of the first byte.
    private static final int FINAL = 0x80;
    private static final int CONTROL = 0x08;
    private static final int CONTINUATION = 0;

    // The second byte has a length, or says how many bits the length has.
    private static final int MASKED = 0x80;
    private static final int LENGTH_OF_16_BITS = 126;
    private static final int LENGTH_OF_64_BITS = 127;

    private static final int HEADER_BYTES_MAX = 8;

    private boolean isInFrame;
    private boolean isFinal;

    /** The reserved bits and the opcode of the next fragment. */
    private int type;

    private int mask;
    private long remainingBytes;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!isInFrame && !readHeader(in)) {
            return;
        }
        int length =
                Math.clamp(remainingBytes, 0, Math.min(in.readableBytes(), FRAGMENT_BYTES_MAX));
        // A control frame cannot be cut. The decoder refuses a long one.
        boolean isWhole = (type & CONTROL) != 0 && remainingBytes < LENGTH_OF_16_BITS;
        if (length < remainingBytes && (isWhole || length == 0)) {
            return;
        }
        remainingBytes -= length;
        isInFrame = remainingBytes > 0;
        ByteBuf fragment = context.alloc().buffer(HEADER_BYTES_MAX + length);
        fragment.writeByte(isFinal && !isInFrame ? FINAL | type : type);
        if (length < LENGTH_OF_16_BITS) {
            fragment.writeByte(MASKED | length);
        } else {
            fragment.writeByte(MASKED | LENGTH_OF_16_BITS).writeShort(length);
        }
        out.add(fragment.writeInt(mask).writeBytes(in, length));
        type = CONTINUATION;
        mask = Integer.rotateLeft(mask, Byte.SIZE * length);
    }

    /** Consumes a frame's header, if all of it has arrived. */
    private boolean readHeader(ByteBuf in) {
        if (in.readableBytes() < Short.BYTES) {
            return false;
        }
        int second = in.getUnsignedByte(in.readerIndex() + 1);
        if ((second & MASKED) == 0) {
            throw violation(in, "a frame is not masked");
        }
        int length = second & ~MASKED;
        int lengthBytes =
                switch (length) {
                    case LENGTH_OF_16_BITS -> Short.BYTES;
                    case LENGTH_OF_64_BITS -> Long.BYTES;
                    default -> 0;
                };
        if (in.readableBytes() < Short.BYTES + lengthBytes + Integer.BYTES) {
            return false;
        }
        int first = in.readUnsignedShort() >> Byte.SIZE;
        isFinal = (first & FINAL) != 0;
        type = first & ~FINAL;
        remainingBytes =
                switch (length) {
                    case LENGTH_OF_16_BITS -> in.readUnsignedShort();
                    case LENGTH_OF_64_BITS -> in.readLong();
                    default -> length;
                };
        mask = in.readInt();
        if (remainingBytes < 0) {
            throw violation(in, "a frame has a negative length");
        }
        isInFrame = true;
        return true;
    }

    private static RuntimeException violation(ByteBuf in, String reason) {
        in.skipBytes(in.readableBytes());
        return new CorruptedWebSocketFrameException(WebSocketCloseStatus.PROTOCOL_ERROR, reason);
    }
}
