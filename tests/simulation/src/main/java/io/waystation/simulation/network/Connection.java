package io.waystation.simulation.network;

import io.waystation.simulation.env.EventLoop;
import io.waystation.spi.NodeId;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A simulated connection between two nodes that preserves order in each direction. Messages are
 * held while their direction is blocked, and all in-flight messages are lost on a reset.
 */
final class Connection {
    private static final int LATENCY_MAX_NS = 500_000;
    private static final int LATE_ONE_IN = 50;
    private static final int LATE_MAX_NS = 20_000_000;
    private static final int IN_FLIGHT_MAX = 2000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final Direction forward = new Direction();
    private final Direction backward = new Direction();
    private final NodeId first;
    private boolean isUp;
    private long generation;

    private static final class Direction {
        final NavigableMap<Long, Runnable> held = new TreeMap<>();
        long lastSent;
        long lastArrivalNs;
        long delayNs;
        int inFlight;
        boolean isBlocked;
    }

    Connection(EventLoop loop, RandomGenerator random, NodeId first) {
        this.loop = loop;
        this.random = random;
        this.first = first;
    }

    boolean isUp() {
        return isUp;
    }

    void up() {
        isUp = true;
        generation++;
    }

    /** Closes the connection and drops all in-flight messages. */
    void reset() {
        isUp = false;
        generation++;
        for (Direction direction : new Direction[] {forward, backward}) {
            direction.held.clear();
            direction.inFlight = 0;
        }
    }

    /**
     * Stops accepting messages, and returns the time by which the in-flight messages from the given
     * node will have arrived.
     */
    long close(NodeId from) {
        isUp = false;
        return Math.max(loop.nowNs(), from(from).lastArrivalNs);
    }

    boolean send(NodeId from, Runnable delivery) {
        Direction direction = from(from);
        if (!isUp || direction.inFlight >= IN_FLIGHT_MAX) {
            return false;
        }
        direction.inFlight++;
        long number = ++direction.lastSent;
        if (direction.isBlocked) {
            direction.held.put(number, delivery);
        } else {
            deliverLater(direction, number, delivery);
        }
        return true;
    }

    /**
     * Adds a delay to all further messages from the given node, until {@link #unblock} is called.
     */
    void slow(NodeId from, long delayNs) {
        from(from).delayNs = delayNs;
    }

    void block(NodeId from) {
        from(from).isBlocked = true;
    }

    void unblock(NodeId from) {
        Direction direction = from(from);
        direction.isBlocked = false;
        direction.delayNs = 0;
        NavigableMap<Long, Runnable> held = new TreeMap<>(direction.held);
        direction.held.clear();
        held.forEach((number, delivery) -> deliverLater(direction, number, delivery));
    }

    boolean isBlocked(NodeId from) {
        return from(from).isBlocked;
    }

    private void deliverLater(Direction direction, long number, Runnable delivery) {
        int max = random.nextInt(LATE_ONE_IN) == 0 ? LATE_MAX_NS : LATENCY_MAX_NS;
        long at = loop.nowNs() + 1 + direction.delayNs + random.nextInt(max);
        direction.lastArrivalNs = Math.max(direction.lastArrivalNs + 1, at);
        long sentIn = generation;
        loop.after(
                direction.lastArrivalNs - loop.nowNs(),
                () -> {
                    if (sentIn != generation) {
                        return;
                    }
                    if (direction.isBlocked) {
                        direction.held.put(number, delivery);
                    } else {
                        direction.inFlight--;
                        delivery.run();
                    }
                });
    }

    private Direction from(NodeId node) {
        return node.equals(first) ? forward : backward;
    }
}
