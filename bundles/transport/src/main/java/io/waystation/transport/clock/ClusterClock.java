package io.waystation.transport.clock;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The wall clock of a cluster. It returns this machine's time, unless that is skewed from the clock
 * that {@link ClockVote} chooses. Thread-safe; reads are lock-free.
 *
 * <p>Each node measures a peer's clock when the peer connects and then once a second. Earlier
 * releases do not support the channel used for this. Times are big-endian and in milliseconds:
 *
 * <pre>
 * Request   int8   message type (1)
 *           int64  requester's monotonic time
 * Response  int8   message type (2)
 *           int64  monotonic time from the request
 *           int64  responder's uncorrected wall time
 * </pre>
 */
public final class ClusterClock implements NodeClock, AutoCloseable {
    /** The maximum skew at which two nodes' clocks are still considered to agree. */
    static final long SKEW_MS_MAX = 5_000;

    private static final String CHANNEL = "clock";
    private static final String CLOCK_SKEW = "CLOCK_SKEW";
    private static final byte REQUEST = 1;
    private static final byte RESPONSE = 2;
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TASKS_MAX = 16;

    /**
     * The maximum age of a clock reading. The last reading of an unreachable peer still counts in
     * the vote until this age, after which clock drift could have invalidated it.
     */
    private static final long READING_AGE_MS_MAX = TimeUnit.HOURS.toMillis(12);

    private final NodeClock machine;
    private final NodeTransport transport;
    private final ReplicaAlarms alarms;
    private final SerialExecutor executor;
    private final Map<NodeId, Measurement> measurements = new TreeMap<>(); // Guarded by this.
    private volatile @Nullable NodeChannel channel;

    /**
     * The clock that was chosen in the last majority vote among the nodes' clocks. While it is
     * null, the machine's clock is used without a check.
     */
    private volatile @Nullable Choice choice;

    private record Measurement(ClockReading reading, long takenMs) {}

    private record Choice(long offsetMs, boolean isOwn) {}

    private ClusterClock(
            NodeClock machine,
            NodeTransport transport,
            NodeEnvironment environment,
            ReplicaAlarms alarms) {
        this.machine = machine;
        this.transport = transport;
        this.alarms = alarms;
        executor = environment.backgroundExecutor(CHANNEL, TASKS_MAX);
    }

    /**
     * Starts comparing clocks.
     *
     * @param machine this node's uncorrected clock
     */
    public static ClusterClock start(
            NodeClock machine,
            NodeTransport transport,
            NodeEnvironment environment,
            ReplicaAlarms alarms) {
        ClusterClock clock = new ClusterClock(machine, transport, environment, alarms);
        clock.channel = transport.open(CHANNEL, clock.new Listener());
        // Send a clock request to every peer now. Peers that connected while the channel was still
        // being opened have not received one.
        transport.nodes().forEach(clock::request);
        clock.executor.execute(clock::tick);
        return clock;
    }

    @Override
    public long wallMs() {
        long machineMs = machine.wallMs();
        Choice current = choice;
        if (current == null) {
            return machineMs;
        }
        // Derive the time from the monotonic clock. A large jump of the machine's wall clock is
        // then ignored until the next comparison with the peers' clocks confirms it.
        long chosenMs = monotonicMs() + current.offsetMs();
        return current.isOwn() && Math.abs(machineMs - chosenMs) <= SKEW_MS_MAX
                ? machineMs
                : chosenMs;
    }

    @Override
    public long monotonicNs() {
        return machine.monotonicNs();
    }

    private long monotonicMs() {
        return Math.floorDiv(machine.monotonicNs(), 1_000_000);
    }

    private void tick() {
        executor.schedule(INTERVAL_NS, this::tick);
        transport.nodes().forEach(this::request);
        report(vote());
    }

    private void request(NodeId peer) {
        send(peer, ByteBuffer.allocate(1 + Long.BYTES).put(REQUEST).putLong(monotonicMs()));
    }

    private void send(NodeId peer, ByteBuffer message) {
        NodeChannel open = channel;
        if (open != null) {
            // A lost message is harmless, because the measurement is repeated at the next interval.
            boolean _ = open.send(peer, message.flip());
        }
    }

    private synchronized void measured(NodeId peer, long requestedMs, long peerWallMs) {
        long nowMs = monotonicMs();
        ClockReading reading = new ClockReading(peerWallMs - nowMs, nowMs - requestedMs, true);
        Measurement previous = measurements.get(peer);
        // To avoid jitter, keep the previous reading if it is consistent with the new one and at
        // least as precise.
        if (previous != null
                && previous.reading().distanceMs(reading) == 0
                && previous.reading().errorMs() <= reading.errorMs()) {
            reading =
                    new ClockReading(
                            previous.reading().offsetMs(), previous.reading().errorMs(), true);
        }
        measurements.put(peer, new Measurement(reading, nowMs));
        Outcome _ = vote();
    }

    private synchronized void disconnected(NodeId peer) {
        measurements.computeIfPresent(
                peer,
                (_, last) ->
                        new Measurement(
                                new ClockReading(
                                        last.reading().offsetMs(), last.reading().errorMs(), false),
                                last.takenMs()));
    }

    private record Outcome(ClockVote vote, Map<NodeId, ClockReading> peers) {}

    private synchronized Outcome vote() {
        long beforeMs = monotonicMs();
        long wallMs = machine.wallMs();
        long nowMs = monotonicMs();
        Set<NodeId> nodes = transport.nodes();
        measurements.values().removeIf(each -> nowMs - each.takenMs() > READING_AGE_MS_MAX);
        Map<NodeId, ClockReading> peers = new TreeMap<>();
        measurements.forEach((peer, each) -> peers.put(peer, each.reading()));
        peers.keySet().retainAll(nodes);
        ClockReading own = new ClockReading(wallMs - nowMs, nowMs - beforeMs, true);
        ClockVote vote = new ClockVote(own, peers.values(), nodes.size());
        ClockReading chosen = vote.choice();
        choice = vote.isPossible() ? new Choice(chosen.offsetMs(), chosen.equals(own)) : null;
        return new Outcome(vote, peers);
    }

    /**
     * Raises or clears the clock skew alarm. Only a node that does not agree with a majority raises
     * it.
     */
    private void report(Outcome outcome) {
        ClockReading own = outcome.vote().own();
        Optional<ClockReading> majority = outcome.vote().majority();
        List<Map.Entry<NodeId, ClockReading>> differing =
                outcome.peers().entrySet().stream()
                        .filter(peer -> peer.getValue().isCurrent())
                        .filter(peer -> !peer.getValue().agreesWith(own))
                        .toList();
        String self = transport.self().value();
        if (differing.isEmpty() || majority.filter(own::agreesWith).isPresent()) {
            alarms.clear(CLOCK_SKEW, self);
            return;
        }
        long aheadMs = own.offsetMs() - majority.orElse(differing.getFirst().getValue()).offsetMs();
        String reference =
                majority.isPresent()
                        ? "the majority of the nodes"
                        : "node " + differing.getFirst().getKey();
        String followed =
                majority.isPresent()
                        ? "the majority"
                        : outcome.vote().isPossible() ? "the earliest clock" : "the master's clock";
        alarms.raise(
                new ReplicaAlarm(
                        CLOCK_SKEW,
                        self,
                        aheadMs,
                        "The clock of node %s is %d s %s %s. Timers and expiry follow %s. Synchronize the clocks, for example with NTP."
                                .formatted(
                                        self,
                                        Math.round(Math.abs(aheadMs) / 1_000.0),
                                        aheadMs > 0 ? "ahead of" : "behind",
                                        reference,
                                        followed)));
    }

    @Override
    public void close() {
        NodeChannel open = channel;
        if (open != null) {
            open.close();
        }
        executor.close();
    }

    /**
     * Handles clock requests and responses directly on the I/O thread, so that a peer's clock is
     * measured before an election can complete over the same connection.
     */
    private final class Listener implements ChannelListener {
        @Override
        public void connected(NodeId peer) {
            request(peer);
        }

        @Override
        public void received(NodeId from, ByteBuffer message) {
            byte kind = message.get();
            if (kind == REQUEST) {
                send(
                        from,
                        ByteBuffer.allocate(1 + 2 * Long.BYTES)
                                .put(RESPONSE)
                                .putLong(message.getLong())
                                .putLong(machine.wallMs()));
            } else if (kind == RESPONSE) {
                measured(from, message.getLong(), message.getLong());
            }
        }

        @Override
        public void disconnected(NodeId peer) {
            ClusterClock.this.disconnected(peer);
        }
    }
}
