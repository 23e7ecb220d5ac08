package io.waystation.simulation.cluster;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.spi.NodeId;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An in-memory network between the nodes of one process. A single thread delivers all messages.
 * Nodes can be partitioned from the network.
 */
final class MemoryNetwork implements AutoCloseable {
    /**
     * Keeps a busy machine from deposing a {@code raft} master. A cut is still noticed at once, but
     * a lost request is repeated only after this time.
     */
    private static final int FAILURE_DETECTION_MS = 3_000;

    private static final AtomicInteger NETWORKS = new AtomicInteger();

    private final int number = NETWORKS.incrementAndGet();
    private final Set<NodeId> nodes;
    private final Set<NodeId> partitioned = new HashSet<>();
    private final Map<ChannelAddress, ChannelListener> listeners = new HashMap<>();
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("memory-network").factory());

    /**
     * How many times a node has been cut off from the network. Used to drop messages that were in
     * flight when their sender or receiver was cut off.
     */
    private long partitionCount;

    private record ChannelAddress(NodeId node, String channel) {}

    MemoryNetwork(Set<NodeId> nodes) {
        this.nodes = nodes;
    }

    NodeTransport transport(NodeId self) {
        return new Transport(self);
    }

    /** Returns a number that identifies the network of one of this class's transports. */
    static int numberOf(NodeTransport transport) {
        return ((Transport) transport).networkNumber();
    }

    /**
     * Partitions a node from all other nodes and notifies the channel listeners on both sides of
     * the disconnection.
     */
    synchronized void cut(NodeId node) {
        if (partitioned.add(node)) {
            partitionCount++;
            for (Map.Entry<ChannelAddress, ChannelListener> end :
                    Map.copyOf(listeners).entrySet()) {
                NodeId owner = end.getKey().node;
                List<NodeId> lost = owner.equals(node) ? List.copyOf(nodes) : List.of(node);
                for (NodeId peer : lost) {
                    if (!peer.equals(owner)) {
                        thread.execute(() -> end.getValue().disconnected(peer));
                    }
                }
            }
        }
    }

    synchronized void heal(NodeId node) {
        partitioned.remove(node);
    }

    synchronized boolean isReachable(NodeId node) {
        return !partitioned.contains(node);
    }

    private synchronized boolean isConnected(NodeId from, NodeId to) {
        return !partitioned.contains(from) && !partitioned.contains(to);
    }

    private synchronized boolean send(ChannelAddress from, NodeId to, ByteBuffer message) {
        if (!isConnected(from.node, to)) {
            return false;
        }
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message.duplicate()).flip();
        long partitionCountAtSend = partitionCount;
        thread.execute(() -> deliver(from, to, copy, partitionCountAtSend));
        return true;
    }

    private void deliver(
            ChannelAddress from, NodeId to, ByteBuffer message, long partitionCountAtSend) {
        ChannelListener listener;
        synchronized (this) {
            boolean isLost = partitionCount != partitionCountAtSend && !isConnected(from.node, to);
            listener = isLost ? null : listeners.get(new ChannelAddress(to, from.channel));
        }
        if (listener != null) {
            listener.received(from.node, message);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    private final class Transport extends StandaloneTransport {
        private final NodeId self;

        Transport(NodeId self) {
            super(self);
            this.self = self;
        }

        int networkNumber() {
            return number;
        }

        @Override
        public Set<NodeId> nodes() {
            return nodes;
        }

        @Override
        public int failureDetectionMs() {
            return FAILURE_DETECTION_MS;
        }

        @Override
        public NodeChannel open(String name, ChannelListener listener) {
            return new MemoryChannel(new ChannelAddress(self, name), listener);
        }
    }

    private final class MemoryChannel implements NodeChannel {
        private final ChannelAddress address;

        MemoryChannel(ChannelAddress address, ChannelListener listener) {
            this.address = address;
            synchronized (MemoryNetwork.this) {
                listeners.put(address, listener);
            }
        }

        @Override
        public boolean send(NodeId to, ByteBuffer message) {
            return MemoryNetwork.this.send(address, to, message);
        }

        @Override
        public boolean isConnected(NodeId node) {
            return MemoryNetwork.this.isConnected(address.node, node);
        }

        @Override
        public void close() {
            synchronized (MemoryNetwork.this) {
                listeners.remove(address);
            }
            CountDownLatch drained = new CountDownLatch(1);
            thread.execute(drained::countDown);
            try {
                drained.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
