package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.spi.NodeId;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * The handshake message in which an authenticated node describes its process and cluster. Integers
 * are big-endian, and readers ignore trailing bytes.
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
 * <p>Once a node has been replaced, these fields follow:
 *
 * <pre>
 * int32  generation
 * int16  number of replaced nodes, each with:
 * int8   length of its id
 * bytes  id (ASCII)
 * int32  generation
 * </pre>
 *
 * @param incarnation a random number that identifies the sender's process, and changes on each
 *     restart
 * @param uptimeMs the time since the sender's process started
 * @param port the sender's listening port
 * @param isProbe whether the connection only checks that the sender would be admitted
 * @param clusterId the sender's confirmed cluster id, or empty if it has none
 * @param generation the sender's generation
 * @param replaced the {@link Generations} that the sender knows
 */
record Greeting(
        long incarnation,
        long uptimeMs,
        int port,
        boolean isProbe,
        String clusterId,
        int generation,
        Map<NodeId, Integer> replaced) {
    Greeting(long incarnation, long uptimeMs, int port, boolean isProbe, String clusterId) {
        this(incarnation, uptimeMs, port, isProbe, clusterId, 0, Map.of());
    }

    byte[] encode() {
        ByteBuf out = Unpooled.buffer().writeShort(0);
        out.writeLong(incarnation).writeLong(uptimeMs).writeShort(port).writeBoolean(isProbe);
        writeText(out, clusterId);
        if (generation > 0 || !replaced.isEmpty()) {
            out.writeInt(generation).writeShort(replaced.size());
            replaced.forEach((node, number) -> writeText(out, node.value()).writeInt(number));
        }
        return ByteBufUtil.getBytes(out.setShort(0, out.readableBytes() - Short.BYTES));
    }

    /** Decodes a greeting from the bytes that follow the length field. */
    static Greeting decode(ByteBuf in) {
        long incarnation = in.readLong();
        long uptimeMs = in.readLong();
        int port = in.readUnsignedShort();
        boolean isProbe = in.readBoolean();
        String clusterId = readText(in);
        if (!in.isReadable(Integer.BYTES + Short.BYTES)) {
            return new Greeting(incarnation, uptimeMs, port, isProbe, clusterId);
        }
        int generation = in.readInt();
        Map<NodeId, Integer> replaced = new TreeMap<>();
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            replaced.put(new NodeId(readText(in)), in.readInt());
        }
        return new Greeting(incarnation, uptimeMs, port, isProbe, clusterId, generation, replaced);
    }

    private static ByteBuf writeText(ByteBuf out, String text) {
        return out.writeByte(text.length()).writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String readText(ByteBuf in) {
        return in.readCharSequence(in.readUnsignedByte(), StandardCharsets.US_ASCII).toString();
    }
}
