package io.waystation.transport;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The transport of a standalone node. It has no port, no thread and no peers. */
record StandaloneTransport(NodeId self, Set<String> open) implements NodeTransport {

    StandaloneTransport(NodeId self) {
        this(self, ConcurrentHashMap.newKeySet());
    }

    @Override
    public Set<NodeId> nodes() {
        return Set.of(self);
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        Check.input(open.add(name), "channel %s is open already", name);
        return new NodeChannel() {
            @Override
            public boolean send(NodeId to, ByteBuffer message) {
                return false;
            }

            @Override
            public boolean isConnected(NodeId node) {
                return false;
            }

            @Override
            public void close() {
                open.remove(name);
            }
        };
    }
}
