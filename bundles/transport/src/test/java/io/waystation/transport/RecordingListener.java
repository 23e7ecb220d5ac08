package io.waystation.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.spi.NodeId;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Records the events of a channel as text: "+n2" for a connect, "n2: hello" for a message and "-n2"
 * for a disconnect.
 */
final class RecordingListener implements ChannelListener {
    static final long TIMEOUT_S = 180;

    private final List<String> lines = new ArrayList<>();

    @Override
    public void connected(NodeId peer) {
        add("+" + peer);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        add(from + ": " + StandardCharsets.UTF_8.decode(message));
    }

    @Override
    public void disconnected(NodeId peer) {
        add("-" + peer);
    }

    private synchronized void add(String line) {
        lines.add(line);
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    /** Waits for exactly the given events, and fails if others were recorded. */
    void await(String... expected) {
        List<String> seen = await(lines -> lines.size() >= expected.length);
        assertEquals(List.of(expected), seen);
    }

    /**
     * Waits until the recorded events satisfy a condition. It polls, because notifying the waiting
     * thread for each of thousands of events would slow their delivery.
     */
    List<String> await(Predicate<List<String>> condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        List<String> seen = lines();
        while (!condition.test(seen)) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError("Timed out; recorded events:" + seen);
            }
            LockSupport.parkNanos(2_000_000);
            seen = lines();
        }
        return seen;
    }
}
