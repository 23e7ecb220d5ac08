package io.waystation.broker.remoting.session;

import io.waystation.broker.remoting.PropertyScan;
import io.waystation.wire.net.RemotingChannel;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The per-connection state of a client. Its reusable {@code PropertyScan} is confined to the
 * connection's I/O thread.
 */
public final class ClientSession {
    private final ByteBuffer bornHost;
    private final PropertyScan scan = new PropertyScan();
    private String producerGroup = "";

    private ClientSession(InetSocketAddress remote) {
        byte[] address = remote.getAddress().getAddress();
        bornHost =
                ByteBuffer.allocate(address.length + Integer.BYTES)
                        .put(address)
                        .putInt(remote.getPort())
                        .flip();
    }

    /**
     * Returns a connection's session, creating it on first use. Call on the connection's I/O
     * thread.
     */
    public static ClientSession of(RemotingChannel channel) {
        ClientSession session = channel.attribute(ClientSession.class);
        if (session == null) {
            session = new ClientSession(channel.remoteAddress());
            channel.attach(ClientSession.class, session);
        }
        return session;
    }

    /**
     * Returns the client's address and port in the message encoding. The buffer is shared, so its
     * position must not be changed.
     */
    public ByteBuffer bornHost() {
        return bornHost;
    }

    /** Returns the producer group of the connection's last send. */
    String producerGroup() {
        return producerGroup;
    }

    void producerGroup(String group) {
        producerGroup = group;
    }

    public PropertyScan scan() {
        return scan;
    }
}
