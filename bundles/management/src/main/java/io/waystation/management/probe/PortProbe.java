package io.waystation.management.probe;

import io.waystation.spi.env.NodeClock;
import io.waystation.wire.net.RemotingClient;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** Probes one address repeatedly, on a virtual thread, until it is closed. Thread-safe. */
final class PortProbe implements AutoCloseable {
    static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The interval after a failure, which finds its confirmation and its end sooner. */
    private static final Duration RETRY = Duration.ofMillis(500);

    /** The interval for an address that may never respond. */
    private static final Duration SLOW_RETRY = Duration.ofSeconds(10);

    /**
     * What all probes of a node share.
     *
     * @param reached the addresses that have responded
     * @param onChange runs after a result has changed; must not block
     */
    record Shared(
            RemotingClient client,
            ReportExchange reports,
            NodeClock clock,
            Set<String> reached,
            Runnable onChange) {}

    private final Shared shared;
    private final Thread thread = Thread.ofVirtual().unstarted(this::run);
    private final AtomicBoolean mustReconnect = new AtomicBoolean();
    private volatile Observation latest;

    // These are confined to the thread.
    private final FailureStreak streak = new FailureStreak();
    private long sinceMs;

    PortProbe(String group, String node, String address, Shared shared) {
        this.shared = shared;
        latest = new Observation(group, node, address, ProbeResult.NOT_PROBED, "", 0);
        thread.start();
    }

    /** Returns the latest confirmed result. */
    Observation latest() {
        return latest;
    }

    /** Makes the next probe use a new connection. */
    void reconnect() {
        mustReconnect.set(true);
    }

    private void run() {
        try (PortConnection connection = new PortConnection(shared.client, latest.address())) {
            while (true) {
                if (mustReconnect.getAndSet(false)) {
                    connection.close();
                }
                probe(connection);
                Thread.sleep(pause());
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration pause() {
        return switch (latest.result()) {
            case NEVER_REACHED -> SLOW_RETRY;
            // Each attempt costs a handshake.
            case CERTIFICATE_REJECTED -> INTERVAL;
            default -> streak.isFailing() ? RETRY : INTERVAL;
        };
    }

    private void probe(PortConnection connection) {
        if (!streak.isFailing()) {
            sinceMs = shared.clock.wallMs();
        }
        OptionalLong reportedNs = shared.reports.reportedNs(latest.node());
        long beganNs = System.nanoTime();
        Attempt attempt = Attempt.run(connection, latest.group());
        if (attempt.result().isResponse()) {
            shared.reached.add(latest.address());
        }
        streak.add(attempt.result(), beganNs, System.nanoTime(), reportedNs)
                .ifPresent(result -> confirm(result, attempt.detail()));
    }

    private void confirm(ProbeResult result, String detail) {
        Observation before = latest;
        latest =
                before.with(
                        shared.reached.contains(before.address())
                                ? result
                                : ProbeResult.NEVER_REACHED,
                        detail,
                        streak.isFailing() ? sinceMs : 0);
        if (latest.result() != before.result()) {
            shared.onChange.run();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
