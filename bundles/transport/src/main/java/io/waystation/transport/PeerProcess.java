package io.waystation.transport;

import io.netty.buffer.ByteBuf;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Identifies one running process of a peer node.
 *
 * @param incarnation the random process id from the peer's {@link Greeting}
 * @param startedNs the start time of the process, on this node's monotonic clock
 * @param address the host from which the peer connects, and its listening port
 */
record PeerProcess(long incarnation, long startedNs, String address) {

    static PeerProcess of(Greeting greeting, SocketAddress remote) {
        String host = remote instanceof InetSocketAddress inet ? inet.getHostString() : "" + remote;
        return new PeerProcess(
                greeting.incarnation(),
                startedNs(greeting.uptimeMs()),
                (host.contains(":") ? "[" + host + "]" : host) + ":" + greeting.port());
    }

    /**
     * Encodes this record in the following format:
     *
     * <pre>
     * int16  record length, excluding this field
     * int64  incarnation
     * int64  uptime in milliseconds
     * bytes  address (UTF-8)
     * </pre>
     */
    byte[] encode() {
        byte[] text = address.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Short.BYTES + 2 * Long.BYTES + text.length)
                .putShort((short) (2 * Long.BYTES + text.length))
                .putLong(incarnation)
                .putLong(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs))
                .put(text)
                .array();
    }

    /** Decodes a process from the bytes that follow the length field. */
    static PeerProcess decode(ByteBuf in) {
        return new PeerProcess(
                in.readLong(), startedNs(in.readLong()), in.toString(StandardCharsets.UTF_8));
    }

    private static long startedNs(long uptimeMs) {
        return System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(uptimeMs);
    }
}
