package io.waystation.wire;

import io.netty.buffer.ByteBuf;

/**
 * Encodes and decodes remoting frames, which have the following format. Thread-safe.
 *
 * <pre>
 * int32  frame length, excluding this field
 * int8   serialisation type of the header
 * int24  header length
 * bytes  header
 * bytes  body
 * </pre>
 */
public final class FrameCodec {

    /**
     * The size of the frame prefix, which consists of the frame length, the serialisation type and
     * the header length.
     */
    public static final int PREFIX_BYTES = 8;

    /**
     * The maximum header size. It is enough for five property blocks of 32767 bytes, even if JSON
     * escaping expands every byte to six.
     */
    public static final int HEADER_BYTES_MAX = 1024 * 1024;

    private static final int MARK_BYTES = 4;

    private FrameCodec() {}

    /**
     * Decodes a completely received frame. The command's body is a retained slice of {@code in}.
     *
     * @param in positioned after the length field
     * @param length the frame's length, at most the readable bytes
     * @throws FrameException if the frame is malformed; nothing is retained then
     */
    public static RemotingCommand decode(ByteBuf in, int length) {
        if (length < MARK_BYTES) {
            throw new FrameException("frame length " + length);
        }
        int mark = in.readInt();
        int headerLength = mark & 0xffffff;
        if (headerLength > length - MARK_BYTES || headerLength > HEADER_BYTES_MAX) {
            throw new FrameException("header length " + headerLength + " in a frame of " + length);
        }
        byte[] header = new byte[headerLength];
        in.readBytes(header);
        RemotingCommand command = header(mark >>> 24, header);
        int bodyLength = length - MARK_BYTES - headerLength;
        return bodyLength == 0 ? command : command.withBody(in.readRetainedSlice(bodyLength));
    }

    private static RemotingCommand header(int type, byte[] header) {
        switch (type) {
            case 0:
                return JsonHeader.decode(header);
            case 1:
                return BinaryHeader.decode(header);
            default:
                throw new FrameException("header serialisation " + type + " is unknown");
        }
    }

    /**
     * Writes a frame's prefix and header, but not its body. The length field includes the body.
     *
     * @throws IllegalArgumentException if the frame would exceed the size that clients accept;
     *     nothing is written then
     */
    public static void encodeHead(RemotingCommand command, ByteBuf out) {
        HeaderBuffer header = HeaderBuffer.acquire();
        if (command.serialization() == Serialization.JSON) {
            JsonHeader.encode(command, header);
        } else {
            BinaryHeader.encode(command, header);
        }
        long length = (long) MARK_BYTES + header.length() + command.bodyLength();
        if (header.length() > HEADER_BYTES_MAX || length >= RemotingCommand.FRAME_BYTES_MAX) {
            throw new IllegalArgumentException("frame of " + length + " bytes: " + command);
        }
        out.ensureWritable(PREFIX_BYTES + header.length());
        out.writeInt((int) length);
        out.writeInt(command.serialization().wireType() << 24 | header.length());
        out.writeBytes(header.bytes(), 0, header.length());
    }

    /** Writes a whole frame; the command keeps its reference to the body. */
    public static void encode(RemotingCommand command, ByteBuf out) {
        encodeHead(command, out);
        ByteBuf body = command.body();
        out.writeBytes(body, body.readerIndex(), body.readableBytes());
    }
}
