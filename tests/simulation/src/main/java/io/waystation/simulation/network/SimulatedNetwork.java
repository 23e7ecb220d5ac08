package io.waystation.simulation.network;

import io.waystation.simulation.env.EventLoop;
import io.waystation.spi.NodeId;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A simulated full-mesh network that reconnects automatically. Messages on one connection arrive in
 * order or are lost with the connection, and each end is notified of the loss after its own random
 * delay. There is no ordering between connections. Not thread-safe.
 */
public final class SimulatedNetwork {
    private static final int RETRY_NS = 10_000_000;
    private static final int NOTICE_MAX_NS = 20_000_000;
    private static final long KEEP_ALIVE_MIN_NS = 500_000_000;
    private static final int KEEP_ALIVE_MAX_NS = 2_000_000_000;
    private static final long RESET_MIN_NS = 200_000_000;
    private static final int RESET_MAX_NS = 2_000_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final Map<NodeId, NodeProcess> processes = new TreeMap<>();
    private final Map<Pair, Connection> connections = new HashMap<>();
    private long lastNumber;

    /** An unordered pair of nodes, stored with the lower id first. */
    private record Pair(NodeId first, NodeId second) {
        static Pair of(NodeId one, NodeId other) {
            return one.compareTo(other) < 0 ? new Pair(one, other) : new Pair(other, one);
        }
    }

    /**
     * A process running on a node.
     *
     * @param number distinguishes the process from earlier ones on the same node
     */
    private record NodeProcess(long number, Consumer<NodeId> disconnected) {}

    public SimulatedNetwork(EventLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
    }

    /**
     * Registers a process that starts on a node, and connects it to all other nodes.
     *
     * @param disconnected called with the peer's id when a connection is lost
     */
    public void plug(NodeId node, Consumer<NodeId> disconnected) {
        processes.put(node, new NodeProcess(++lastNumber, disconnected));
        for (NodeId other : processes.keySet()) {
            if (!other.equals(node)) {
                reset(node, other);
            }
        }
    }

    /**
     * Removes a node's process from the network.
     *
     * @param isSilent true to simulate a machine failure, which peers detect only after a
     *     keep-alive timeout
     */
    public void unplug(NodeId node, boolean isSilent) {
        processes.remove(node);
        for (NodeId other : processes.keySet()) {
            Connection connection = connection(node, other);
            if (isSilent) {
                connection.block(node);
                connection.block(other);
                long noticeNs = KEEP_ALIVE_MIN_NS + random.nextInt(KEEP_ALIVE_MAX_NS);
                loop.after(noticeNs, () -> unblockAndReset(node, other));
            } else if (connection.isUp()) {
                long lastNs = connection.close(node);
                loop.after(lastNs - loop.nowNs(), () -> reset(node, other));
            }
        }
    }

    private void unblockAndReset(NodeId node, NodeId other) {
        connection(node, other).unblock(node);
        connection(node, other).unblock(other);
        reset(node, other);
    }

    /**
     * Sends a message.
     *
     * @param delivery the action to run when the message arrives
     * @return false if there is no connection or too many messages are in flight
     */
    public boolean send(NodeId from, NodeId to, Runnable delivery) {
        NodeProcess sender = processes.get(from);
        NodeProcess receiver = processes.get(to);
        if (sender == null) {
            return false;
        }
        return connection(from, to)
                .send(
                        from,
                        () -> {
                            if (receiver != null && receiver.equals(processes.get(to))) {
                                delivery.run();
                            }
                        });
    }

    /** Blocks all traffic in one direction. The connection may be reset after a random delay. */
    public void block(NodeId from, NodeId to) {
        connection(from, to).block(from);
        if (random.nextInt(3) > 0) {
            loop.after(
                    RESET_MIN_NS + random.nextInt(RESET_MAX_NS),
                    () -> {
                        if (connection(from, to).isBlocked(from)) {
                            reset(from, to);
                        }
                    });
        }
    }

    /** Delays all traffic in one direction until {@link #unblock} is called. */
    public void slow(NodeId from, NodeId to, long delayNs) {
        connection(from, to).slow(from, delayNs);
    }

    public void unblock(NodeId from, NodeId to) {
        connection(from, to).unblock(from);
    }

    /** Removes all blocks and delays between the running nodes. */
    public void heal() {
        List<NodeId> nodes = new ArrayList<>(processes.keySet());
        for (NodeId from : nodes) {
            for (NodeId to : nodes) {
                if (!from.equals(to)) {
                    unblock(from, to);
                }
            }
        }
    }

    /** Returns whether messages can currently pass in both directions. */
    public boolean isOpen(NodeId one, NodeId other) {
        Connection connection = connection(one, other);
        return one.equals(other)
                || (processes.containsKey(one)
                        && processes.containsKey(other)
                        && connection.isUp()
                        && !connection.isBlocked(one)
                        && !connection.isBlocked(other));
    }

    private Connection connection(NodeId one, NodeId other) {
        Pair pair = Pair.of(one, other);
        return connections.computeIfAbsent(pair, key -> new Connection(loop, random, pair.first()));
    }

    private void reset(NodeId one, NodeId other) {
        Connection connection = connection(one, other);
        connection.reset();
        long noticeOne = random.nextInt(NOTICE_MAX_NS);
        long noticeOther = random.nextInt(NOTICE_MAX_NS);
        notifyDisconnect(one, other, noticeOne);
        notifyDisconnect(other, one, noticeOther);
        loop.after(
                Math.max(noticeOne, noticeOther) + 1 + random.nextInt(RETRY_NS),
                () -> connect(one, other));
    }

    private void notifyDisconnect(NodeId node, NodeId peer, long delayNs) {
        NodeProcess process = processes.get(node);
        if (process != null) {
            loop.after(
                    delayNs,
                    () -> {
                        if (process.equals(processes.get(node))) {
                            process.disconnected().accept(peer);
                        }
                    });
        }
    }

    private void connect(NodeId one, NodeId other) {
        Connection connection = connection(one, other);
        if (connection.isUp() || !processes.containsKey(one) || !processes.containsKey(other)) {
            return;
        }
        if (connection.isBlocked(one) || connection.isBlocked(other)) {
            loop.after(RETRY_NS, () -> connect(one, other));
        } else {
            connection.up();
        }
    }
}
