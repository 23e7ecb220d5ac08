package io.waystation.broker.remoting.session;

import io.waystation.broker.remoting.PropertyScan;
import io.waystation.wire.net.RemotingChannel;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** What belongs to one connection. The scan is for its I/O thread alone. */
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

    /** The session of this connection; made when it is first asked for, on its I/O thread. */
    public static ClientSession of(RemotingChannel channel) {
        ClientSession session = channel.attribute(ClientSession.class);
        if (session == null) {
            session = new ClientSession(channel.remoteAddress());
            channel.attach(ClientSession.class, session);
        }
        return session;
    }

    /** Address and port as messages carry them; shared, not to be moved. */
    public ByteBuffer bornHost() {
        return bornHost;
    }

    /** The producer group of its last send. */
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
