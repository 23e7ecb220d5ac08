package io.waystation.management.security.syslog;

import io.waystation.controller.KeyValues;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.TestReport;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.security.syslog.ForwardingStatus.State;
import io.waystation.management.security.syslog.Positions.Position;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sends audit records to the syslog receiver, at least once. Each node sends its own log. It also
 * sends its copy of a log whose writer is lost or cannot reach the receiver. The nodes read each
 * other's positions, so none of this needs a controller quorum. Thread-safe.
 */
public final class SyslogForwarder implements NodeAlarmSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SyslogForwarder.class);

    /** The number of polls between checks of the receiver while there is nothing to send. */
    private static final int POLLS_PER_PROBE = 10;

    /**
     * The number of polls for which a node must have reached the receiver before it sends the logs
     * of others. After an outage, their writers get that time to send them.
     */
    private static final int POLLS_BEFORE_TAKEOVER = 3;

    private static final int FAILURES_FOR_ALARM = 2;
    private static final long SKIPPED_ALARM_NS = Duration.ofHours(1).toNanos();

    /** The request is the caller's generation. */
    static final NodeCall<String, NodeReport> REPORT =
            new NodeCall<>("audit.syslog", String.class, NodeReport.class, Duration.ofSeconds(3))
                    .readOnly();

    /**
     * The result of the attempts to reach a receiver.
     *
     * @param target null before the first attempt
     * @param failures the number of consecutive failures
     */
    private record Outcome(
            @Nullable SyslogTarget target, int failures, Text error, long confirmedMs) {}

    private record Skipped(long records, long atNs) {
        /** Returns the number of records while their alarm lasts, and 0 afterwards. */
        long recent() {
            return System.nanoTime() - atNs < SKIPPED_ALARM_NS ? records : 0;
        }
    }

    private final NodeTransport transport;
    private final NodeCalls calls;
    private final AuditStore store;
    private final Supplier<KeyValues> settings;
    private final Path file;
    private final String cluster;
    private final SyslogDelivery delivery = SyslogDelivery.DEFAULT;
    private volatile Outcome outcome = new Outcome(null, 0, Text.EMPTY, 0);
    private volatile Skipped skipped = new Skipped(0, 0);
    private volatile @Nullable Positions positions;
    private volatile boolean isClosed;

    /** Guarded by this. */
    private @Nullable Thread worker;

    // The following fields are accessed only by the current worker.
    private int healthyPolls;
    private int idlePolls;

    /**
     * Creates the forwarder, which does nothing until it is polled.
     *
     * @param directory holds the file of positions
     * @param cluster the cluster's name, which every message contains
     */
    public SyslogForwarder(
            NodeTransport transport,
            NodeCalls calls,
            AuditStore store,
            Supplier<KeyValues> settings,
            Path directory,
            String cluster) {
        this.transport = transport;
        this.calls = calls;
        this.store = store;
        this.settings = settings;
        this.cluster = cluster;
        file = directory.resolve("syslog-positions");
        calls.serve(REPORT, this::report);
    }

    /** Returns whether the settings have a receiver, even a disabled one. */
    public static boolean isConfigured(KeyValues settings) {
        return SyslogTarget.isIn(settings);
    }

    /** Starts sending unless that is in progress. Call it every three seconds. Does not block. */
    public synchronized void poll() {
        if (!isConfigured(settings.get())) {
            outcome = new Outcome(null, 0, Text.EMPTY, 0);
        } else if (!isClosed && (worker == null || !worker.isAlive())) {
            worker = Thread.ofVirtual().name("audit-syslog").start(this::work);
        }
    }

    /** Sends until nothing waits or an attempt fails. Only one thread may run it at a time. */
    void work() {
        try {
            boolean hasMore = true;
            while (hasMore && !isClosed) {
                Optional<SyslogTarget> target = enabledTarget();
                if (!target.equals(Optional.ofNullable(outcome.target()))) {
                    outcome = new Outcome(target.orElse(null), 0, Text.EMPTY, 0);
                    healthyPolls = 0;
                }
                hasMore = target.isPresent() && forward(target.get());
            }
        } catch (ManagementException e) {
            recordFailure(Text.of(e));
        } catch (RuntimeException e) {
            LOG.error("Failed to forward audit records", e);
            recordFailure(Text.plain(e.toString()));
        }
    }

    private Optional<SyslogTarget> enabledTarget() {
        return SyslogTarget.in(settings.get()).filter(set -> set.settings().enabled());
    }

    /** Sends one batch, and returns whether more records wait. */
    private boolean forward(SyslogTarget target) {
        Positions confirmed = positions(target.generation());
        positions = confirmed;
        List<String> logs = logsToSend(confirmed);
        if (logs.isEmpty() && healthyPolls > 0 && ++idlePolls < POLLS_PER_PROBE) {
            healthyPolls = Math.min(healthyPolls + 1, POLLS_BEFORE_TAKEOVER);
            return false;
        }
        idlePolls = 0;
        RecordBatch batch = new RecordBatch(store, cluster, logs, confirmed);
        TestReport result = delivery.deliver(target, Outbound.in(settings.get()), batch);
        if (!result.passed()) {
            recordFailure(result.steps().getLast().detail());
            return false;
        }
        batch.positions().forEach(confirmed::advance);
        confirmed.save();
        recordSuccess(target, batch.skipped());
        return batch.isFull();
    }

    /** Returns the positions in use, or else those of the given generation in the file. */
    private Positions positions(String generation) {
        Positions current = positions;
        return current != null && current.generation().equals(generation)
                ? current
                : new Positions(file, generation);
    }

    /** Returns the logs that this node must send. Calls the other nodes only if records wait. */
    private List<String> logsToSend(Positions confirmed) {
        if (!isInOwnLog(confirmed.of(store.own()))) {
            LOG.warn(
                    "The audit log lacks a record that was forwarded; sending it again from its"
                            + " start");
            confirmed.reset(store.own());
        }
        if (report(confirmed.generation()).unconfirmedLogs().isEmpty()) {
            return List.of();
        }
        List<NodeReport> peers = reportsOf(others(), confirmed.generation());
        adopt(confirmed, peers);
        NodeReport self = report(confirmed.generation());
        return self.unconfirmedLogs().stream()
                .filter(log -> log.equals(self.ownLog()) || mustTakeOver(log, self, peers))
                .toList();
    }

    private boolean mustTakeOver(String log, NodeReport self, List<NodeReport> peers) {
        return healthyPolls >= POLLS_BEFORE_TAKEOVER
                && peers.stream().noneMatch(peer -> peer.precedes(self, log));
    }

    /** Takes over what other nodes have confirmed. */
    private void adopt(Positions confirmed, List<NodeReport> peers) {
        String own = store.own();
        for (NodeReport peer : peers) {
            peer.confirmed()
                    .forEach((log, position) -> {
                        if (!log.equals(own) || isInOwnLog(position)) {
                            confirmed.advance(log, position);
                        }
                    });
        }
        confirmed.save();
    }

    /** A disk that was rolled back, or lost its last writes, gives old numbers to new records. */
    private boolean isInOwnLog(Position position) {
        return position.number() <= store.deleted(store.own())
                || store.from(store.own(), position.number(), 1).stream()
                        .anyMatch(record -> record.hash().equals(position.hash()));
    }

    private void recordSuccess(SyslogTarget target, long skippedRecords) {
        if (outcome.failures() > 0) {
            LOG.info("Audit forwarding to {} has resumed", target.settings().address());
        }
        if (skippedRecords > 0) {
            LOG.error("{} audit records were deleted before they were forwarded", skippedRecords);
            skipped = new Skipped(skipped.recent() + skippedRecords, System.nanoTime());
        }
        healthyPolls = Math.min(healthyPolls + 1, POLLS_BEFORE_TAKEOVER);
        outcome = new Outcome(target, 0, Text.EMPTY, System.currentTimeMillis());
    }

    private void recordFailure(Text error) {
        Outcome before = outcome;
        if (!error.equals(before.error()) && !isClosed) {
            LOG.warn("Failed to forward audit records; they will be sent again: {}", error);
        }
        healthyPolls = 0;
        outcome = new Outcome(before.target(), before.failures() + 1, error, before.confirmedMs());
    }

    /** Reports this node's state, and its positions in the given generation. */
    private NodeReport report(String generation) {
        Map<String, Long> last = new HashMap<>();
        Map<String, Long> deleted = new HashMap<>();
        for (String log : store.logs()) {
            store.last(log).ifPresent(record -> last.put(log, record.number()));
            deleted.put(log, store.deleted(log));
        }
        Outcome now = outcome;
        State state = state(now);
        return new NodeReport(
                transport.self().value(),
                store.own(),
                state,
                state == State.FAILING ? now.error() : Text.EMPTY,
                now.confirmedMs(),
                positions(generation).all(),
                deleted,
                last);
    }

    private State state(Outcome now) {
        Optional<SyslogTarget> target = enabledTarget();
        if (target.isEmpty()) {
            return State.PAUSED;
        }
        if (!target.get().equals(now.target())) {
            return State.STARTING;
        }
        if (now.failures() > 0) {
            return State.FAILING;
        }
        return now.confirmedMs() == 0 ? State.STARTING : State.DELIVERING;
    }

    private List<String> others() {
        return transport.nodes().stream()
                .filter(node -> !node.equals(transport.self()))
                .map(NodeId::value)
                .toList();
    }

    private List<NodeReport> reportsOf(List<String> nodes, String generation) {
        return List.copyOf(calls.callAll(nodes, REPORT, generation).responses().values());
    }

    /** Returns the state of all nodes. Blocks for three seconds at most. */
    ForwardingStatus status() {
        Optional<SyslogTarget> target = SyslogTarget.in(settings.get());
        if (target.isEmpty()) {
            return new ForwardingStatus(SyslogSettings.NONE, 0, List.of());
        }
        List<String> nodes = transport.nodes().stream().map(NodeId::value).sorted().toList();
        return ForwardingStatus.of(
                target.get().settings(), nodes, reportsOf(nodes, target.get().generation()));
    }

    /** Sends a test message from this node. */
    TestReport test(SyslogTarget target) {
        byte[] message =
                SyslogMessage.test(cluster, transport.self().value(), System.currentTimeMillis());
        return delivery.deliver(
                target, Outbound.in(settings.get()), writer -> writer.accept(List.of(message)));
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        Outcome now = outcome;
        if (now.failures() >= FAILURES_FOR_ALARM) {
            alarms.add(new ReplicaAlarm("AUDIT_FORWARDING", "", 0, now.error().toString()));
        }
        Skipped lost = skipped;
        if (lost.recent() > 0) {
            alarms.add(
                    new ReplicaAlarm(
                            "AUDIT_RECORDS_LOST",
                            "",
                            lost.records(),
                            lost.records()
                                    + " audit records were deleted before they were forwarded"));
        }
        return alarms;
    }

    /** Stops sending. A batch in flight is sent again after the next start. */
    @Override
    public void close() {
        Thread running;
        synchronized (this) {
            isClosed = true;
            running = worker;
        }
        if (running == null) {
            return;
        }
        // Interrupting a virtual thread closes the socket on which it waits.
        running.interrupt();
        try {
            if (!running.join(Duration.ofSeconds(5))) {
                LOG.warn("Audit forwarding is still running at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
