package io.waystation.transport;

import io.netty.buffer.ByteBuf;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The handshake message in which an authenticated node describes its process and cluster. It is
 * sent only if both nodes' releases support feature level 3, regardless of the cluster's active
 * level. Integers are big-endian, and readers ignore trailing bytes.
 *
 * <pre>
 * int16  message length, excluding this field
 * int64  incarnation
 * int64  uptime in milliseconds
 * int16  port
 * int8   1 for a probe, otherwise 0
 * int8   length of the cluster id
 * bytes  cluster id (ASCII)
 * </pre>
 *
 * @param incarnation a random number that identifies the sender's process, and changes on each
 *     restart
 * @param uptimeMs the time since the sender's process started
 * @param port the sender's listening port
 * @param isProbe whether the connection only checks that the sender would be admitted
 * @param clusterId the sender's confirmed cluster id, or empty if it has none
 */
record Greeting(long incarnation, long uptimeMs, int port, boolean isProbe, String clusterId) {
    private static final int FIXED_BYTES = 2 * Long.BYTES + Short.BYTES + 2;

    byte[] encode() {
        byte[] id = clusterId.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(Short.BYTES + FIXED_BYTES + id.length)
                .putShort((short) (FIXED_BYTES + id.length))
                .putLong(incarnation)
                .putLong(uptimeMs)
                .putShort((short) port)
                .put((byte) (isProbe ? 1 : 0))
                .put((byte) id.length)
                .put(id)
                .array();
    }

    /** Decodes a greeting from the bytes that follow the length field. */
    static Greeting decode(ByteBuf in) {
        return new Greeting(
                in.readLong(),
                in.readLong(),
                in.readUnsignedShort(),
                in.readBoolean(),
                in.readCharSequence(in.readUnsignedByte(), StandardCharsets.US_ASCII).toString());
    }
}
