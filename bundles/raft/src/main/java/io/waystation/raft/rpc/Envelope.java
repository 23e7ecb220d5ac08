package io.waystation.raft.rpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;

import io.waystation.spi.Check;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * The wire format of a Raft request or response. All fields are big-endian.
 *
 * <pre>
 * 0  int8   format version (1)
 * 1  int8   0 request, 1 response
 * 2  int16  message tag, see {@link MessageKind}
 * 4  int64  request id, chosen by the sender and echoed in the response
 * 12        the message, as protobuf
 * </pre>
 */
record Envelope(boolean isResponse, long requestId, Message message) {
    private static final byte VERSION = 1;
    private static final int HEADER_LENGTH = 12;

    ByteBuffer encode() {
        byte[] bytes = new byte[HEADER_LENGTH + message.getSerializedSize()];
        ByteBuffer out =
                ByteBuffer.wrap(bytes)
                        .put(VERSION)
                        .put((byte) (isResponse ? 1 : 0))
                        .putShort((short) MessageKind.of(message).tag())
                        .putLong(requestId);
        try {
            message.writeTo(
                    CodedOutputStream.newInstance(
                            bytes, HEADER_LENGTH, bytes.length - HEADER_LENGTH));
        } catch (IOException notOnAnArray) {
            throw new UncheckedIOException(notOnAnArray);
        }
        return out.rewind();
    }

    /**
     * Decodes an envelope.
     *
     * @param in read to its limit; the result does not reference it
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the message is malformed or
     *     of an unknown version
     */
    static Envelope decode(ByteBuffer in) {
        Check.input(in.remaining() >= HEADER_LENGTH, "a message of %s bytes", in.remaining());
        int version = in.get();
        Check.input(version == VERSION, "a message of version %s", version);
        boolean isResponse = in.get() != 0;
        int tag = in.getShort();
        long requestId = in.getLong();
        return new Envelope(isResponse, requestId, MessageKind.parse(tag, in));
    }
}
