package io.waystation.management.cluster;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells all nodes how long a stopping node still waits for its clients. Thread-safe; never blocks.
 */
final class StopCountdowns {
    private static final NodeCall<Countdown, String> ANNOUNCE =
            new NodeCall<>("node.countdown", Countdown.class, String.class, Duration.ofSeconds(1));

    /** A waiting node announces every second, so its silence means that the wait has ended. */
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(3);

    private final NodeTransport transport;
    private final NodeCalls calls;
    private final Map<String, Received> latest = new ConcurrentHashMap<>();

    record Countdown(String node, long seconds) {}

    private record Received(long seconds, long timeNs) {}

    StopCountdowns(NodeTransport transport, NodeCalls calls) {
        this.transport = transport;
        this.calls = calls;
        calls.serve(
                ANNOUNCE,
                countdown -> {
                    latest.put(countdown.node, new Received(countdown.seconds, System.nanoTime()));
                    return "";
                });
    }

    /** Announces this node's remaining wait. */
    void announce(long seconds) {
        Countdown countdown = new Countdown(transport.self().value(), seconds);
        Thread.startVirtualThread(() -> calls.callAll(ANNOUNCE, countdown));
    }

    long remainingSeconds(String node) {
        Received last = latest.get(node);
        return last == null || System.nanoTime() - last.timeNs > VALID_NS ? 0 : last.seconds;
    }
}
