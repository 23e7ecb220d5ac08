package io.waystation.replication.masterslave;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.log.LogFrame;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** What a master knows of one slave. */
final class Follower {
    /** What may be under way to a slave. */
    private static final int WINDOW_BYTES = 8 << 20;

    private static final int WINDOW_MESSAGES = 4096;

    private final NodeId node;
    private final Deque<Sent> underWay = new ArrayDeque<>();
    private long bytesUnderWay;
    private long session;
    private long registration;
    private long nextIndex;
    private long durableIndex;
    private boolean isFollowing;
    private boolean isGone;

    private record Sent(long lastIndex, long bytes) {}

    Follower(NodeId node) {
        this.node = node;
    }

    NodeId node() {
        return node;
    }

    /** The slave begins anew. */
    void greet(long newSession, long newRegistration) {
        if (newRegistration != registration) {
            // A restarted slave may have less than it acknowledged.
            durableIndex = 0;
        }
        session = newSession;
        registration = newRegistration;
        isFollowing = false;
        isGone = false;
    }

    /** The logs are the same up to an index. */
    void follow(long index, long durable) {
        isFollowing = true;
        nextIndex = index + 1;
        durableIndex = Math.min(durable, index);
        underWay.clear();
        bytesUnderWay = 0;
    }

    void disconnect() {
        isFollowing = false;
        isGone = true;
    }

    void acknowledge(long durable) {
        Check.input(
                durable < nextIndex,
                "node %s acknowledged %s, but was only sent frames before %s",
                node,
                durable,
                nextIndex);
        durableIndex = Math.max(durableIndex, durable);
        while (!underWay.isEmpty() && underWay.getFirst().lastIndex() <= durable) {
            bytesUnderWay -= underWay.removeFirst().bytes();
        }
    }

    /** Consecutive frames are under way. */
    void sent(List<LogFrame> frames) {
        long bytes = 0;
        for (LogFrame frame : frames) {
            bytes += frame.payload().remaining();
        }
        nextIndex = frames.getLast().index() + 1;
        underWay.addLast(new Sent(nextIndex - 1, bytes));
        bytesUnderWay += bytes;
    }

    boolean isInSession(long number) {
        return session == number;
    }

    long session() {
        return session;
    }

    long registration() {
        return registration;
    }

    /** Whether it is sent frames as they come. */
    boolean isFollowing() {
        return isFollowing;
    }

    /** Whether its connection is gone and it has not come back. */
    boolean isGone() {
        return isGone;
    }

    boolean hasRoom() {
        return bytesUnderWay < WINDOW_BYTES && underWay.size() < WINDOW_MESSAGES;
    }

    long nextIndex() {
        return nextIndex;
    }

    /** Up to where it has this master's log durable, as far as it has said. */
    long durableIndex() {
        return durableIndex;
    }
}
