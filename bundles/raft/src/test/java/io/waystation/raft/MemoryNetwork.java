package io.waystation.raft;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An in-memory network of node transports, in which a node can be partitioned. Each node has one
 * I/O thread.
 */
public final class MemoryNetwork implements AutoCloseable {
    private final Map<NodeId, Node> nodes = new ConcurrentHashMap<>();
    private final Set<NodeId> partitioned = ConcurrentHashMap.newKeySet();

    public NodeTransport transport(NodeId id) {
        return node(id);
    }

    private Node node(NodeId id) {
        return nodes.computeIfAbsent(id, Node::new);
    }

    /** Partitions a node from all others. Messages in flight are lost. */
    public void partition(NodeId id) {
        if (partitioned.add(id)) {
            node(id).ends.values().forEach(end -> end.notifyPeers(false));
        }
    }

    public void heal(NodeId id) {
        if (partitioned.remove(id)) {
            node(id).ends.values().forEach(end -> end.notifyPeers(true));
        }
    }

    /**
     * Notifies all other nodes that the given node has connected, even if it has not. This
     * simulates a connection event that arrives late.
     */
    public void deliverStaleConnect(NodeId id) {
        for (Node other : nodes.values()) {
            other.ends.values().stream()
                    .filter(end -> !other.id.equals(id))
                    .forEach(end -> end.notifyListener(id, true));
        }
    }

    /** Runs a task in a node's next send, on the sending thread. */
    void beforeNextSend(NodeId id, Runnable task) {
        node(id).beforeSend.set(task);
    }

    /** Returns a future that completes once a node's I/O thread has handled the events so far. */
    Future<?> drained(NodeId id) {
        return node(id).io.submit(() -> {});
    }

    /** Returns another node's end of the channel, or null if it is closed or unreachable. */
    private @Nullable Endpoint reachableEndpoint(Endpoint from, NodeId to) {
        Node target = nodes.get(to);
        boolean isLinked = !partitioned.contains(from.node.id) && !partitioned.contains(to);
        return isLinked && target != null ? target.ends.get(from.name) : null;
    }

    @Override
    public void close() {
        nodes.values().forEach(node -> node.io.shutdownNow());
    }

    private final class Node extends StandaloneTransport {
        private final NodeId id;
        private final ExecutorService io;
        private final AtomicReference<Runnable> beforeSend = new AtomicReference<>(() -> {});
        private final Map<String, Endpoint> ends = new ConcurrentHashMap<>();

        Node(NodeId id) {
            super(id);
            this.id = id;
            this.io =
                    Executors.newSingleThreadExecutor(
                            task -> Thread.ofPlatform().daemon().name("io-" + id).unstarted(task));
        }

        @Override
        public Set<NodeId> nodes() {
            return nodes.keySet();
        }

        @Override
        public NodeChannel open(String name, ChannelListener listener) {
            Endpoint end = new Endpoint(this, name, listener);
            ends.put(name, end);
            end.notifyPeers(true);
            return end;
        }
    }

    private final class Endpoint implements NodeChannel {
        private final Node node;
        private final String name;
        private final ChannelListener listener;

        Endpoint(Node node, String name, ChannelListener listener) {
            this.node = node;
            this.name = name;
            this.listener = listener;
        }

        /** Notifies both ends of each connection that it was established or lost. */
        void notifyPeers(boolean isConnected) {
            for (Node other : nodes.values()) {
                Endpoint peer = other == node ? null : other.ends.get(name);
                boolean shouldNotify =
                        peer != null && (!isConnected || reachableEndpoint(this, other.id) != null);
                if (peer != null && shouldNotify) {
                    notifyListener(other.id, isConnected);
                    peer.notifyListener(node.id, isConnected);
                }
            }
        }

        private void notifyListener(NodeId peer, boolean isConnected) {
            node.io.execute(() -> {
                if (node.ends.get(name) != this) {
                    return;
                }
                if (isConnected) {
                    listener.connected(peer);
                } else {
                    listener.disconnected(peer);
                }
            });
        }

        @Override
        public boolean send(NodeId to, ByteBuffer message) {
            node.beforeSend.getAndSet(() -> {}).run();
            Endpoint target = reachableEndpoint(this, to);
            if (target == null) {
                return false;
            }
            ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message).flip();
            target.node.io.execute(() -> {
                if (reachableEndpoint(this, to) == target) {
                    target.listener.received(node.id, copy.asReadOnlyBuffer());
                }
            });
            return true;
        }

        @Override
        public boolean isConnected(NodeId peer) {
            return reachableEndpoint(this, peer) != null;
        }

        @Override
        public void close() {
            node.ends.remove(name, this);
            notifyPeers(false);
            try {
                drained(node.id).get();
            } catch (InterruptedException | ExecutionException stopping) {
                throw new IllegalStateException(stopping);
            }
        }
    }
}
