package io.waystation.simulation.embedded;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;

/** Simulates network partitions between nodes by filtering their real transports. Thread-safe. */
public final class Partitions {
    private final Set<Set<NodeId>> cutLinks = ConcurrentHashMap.newKeySet();
    private final Set<NodeId> isolated = ConcurrentHashMap.newKeySet();
    private final List<Filter> filters = new CopyOnWriteArrayList<>();

    private final Map<String, LongAdder> sentBytes = new ConcurrentHashMap<>();

    private volatile ChannelObserver plaintext = (_, _) -> {};

    /** Receives a message that a channel has sent. Called on the sender's thread. */
    @FunctionalInterface
    public interface ChannelObserver {
        void sent(String channel, ByteBuffer message);
    }

    /** Shows an observer the messages that are not encrypted in a cluster without TLS. */
    public void observePlaintext(ChannelObserver observer) {
        plaintext = observer;
    }

    /** Returns the bytes that all nodes have sent on a channel. */
    public long sentBytes(String channel) {
        return sentBytes.getOrDefault(channel, new LongAdder()).sum();
    }

    public void cut(NodeId first, NodeId second) {
        cutLinks.add(Set.of(first, second));
        filters.forEach(Filter::update);
    }

    /** Repairs the links that were {@linkplain #cut cut}. */
    public void heal() {
        cutLinks.clear();
        filters.forEach(Filter::update);
    }

    boolean isIsolated(NodeId node) {
        return isolated.contains(node);
    }

    void setIsolated(NodeId node, boolean isIsolated) {
        if (isIsolated ? isolated.add(node) : isolated.remove(node)) {
            filters.forEach(Filter::update);
        }
    }

    NodeTransport decorate(NodeTransport real) {
        return ComponentRuntime.proxy(
                NodeTransport.class,
                (_, method, arguments) ->
                        switch (method.getName()) {
                            case "open" -> open(real, false, arguments);
                            case "openConfidential" -> open(real, true, arguments);
                            case "isConnected" ->
                                    passes(real.self(), (NodeId) arguments[0])
                                            && real.isConnected((NodeId) arguments[0]);
                            default -> ComponentRuntime.forward(method, real, arguments);
                        });
    }

    private boolean passes(NodeId self, NodeId peer) {
        return peer.equals(self)
                || !(isolated.contains(self)
                        || isolated.contains(peer)
                        || cutLinks.contains(Set.of(self, peer)));
    }

    private NodeChannel open(NodeTransport transport, boolean isConfidential, Object[] arguments) {
        String name = (String) arguments[0];
        Filter filter = new Filter(transport.self(), (ChannelListener) arguments[1]);
        filters.add(filter);
        NodeChannel real =
                isConfidential
                        ? transport.openConfidential(name, filter)
                        : transport.open(name, filter);
        return new NodeChannel() {
            @Override
            public boolean send(NodeId to, ByteBuffer message) {
                sentBytes.computeIfAbsent(name, _ -> new LongAdder()).add(message.remaining());
                boolean isSent = filter.passes(to) && real.send(to, message);
                if (isSent && !isConfidential) {
                    plaintext.sent(name, message.duplicate());
                }
                return isSent;
            }

            @Override
            public boolean isConnected(NodeId node) {
                return filter.passes(node) && real.isConnected(node);
            }

            @Override
            public void close() {
                filters.remove(filter);
                real.close();
            }
        };
    }

    /**
     * Wraps a channel listener so that a simulated partition is reported to it as a lost
     * connection.
     */
    private final class Filter implements ChannelListener {
        private final NodeId self;
        private final ChannelListener listener;
        private final Set<NodeId> connected = new HashSet<>();
        private final Set<NodeId> reported = new HashSet<>();

        Filter(NodeId self, ChannelListener listener) {
            this.self = self;
            this.listener = listener;
        }

        boolean passes(NodeId peer) {
            return Partitions.this.passes(self, peer);
        }

        synchronized void update() {
            for (NodeId peer : List.copyOf(reported)) {
                if (!connected.contains(peer) || !passes(peer)) {
                    reported.remove(peer);
                    listener.disconnected(peer);
                }
            }
            for (NodeId peer : connected) {
                if (passes(peer) && reported.add(peer)) {
                    listener.connected(peer);
                }
            }
        }

        @Override
        public synchronized void received(NodeId from, ByteBuffer message) {
            update();
            if (passes(from)) {
                listener.received(from, message);
            }
        }

        @Override
        public synchronized void connected(NodeId peer) {
            connected.add(peer);
            update();
        }

        @Override
        public synchronized void disconnected(NodeId peer) {
            connected.remove(peer);
            update();
        }
    }
}
