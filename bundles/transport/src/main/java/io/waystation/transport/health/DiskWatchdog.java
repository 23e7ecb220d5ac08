package io.waystation.transport.health;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.health.FsyncProgress;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.transport.health.StallDetector.Wait;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Raises an alarm when this node's disk, or the thread of a master or voter, stalls. If healthy
 * nodes can take over, it also suspends this node's replication and election channels. It measures
 * the disk's latency too, and supplies the {@link ReplacementPolicy} with that of all nodes.
 *
 * <p>While the disk appears slow, or once it has stalled for half of the stall timeout, the node
 * sends its peers a health request on every tick. A peer responds only after a successful fsync,
 * and only if its own disk is making progress. A late response is ignored, so no node suspends its
 * channels when all disks are slow.
 *
 * <p>{@link #tick} must be called from a single thread. It never accesses the disk and never writes
 * log messages. All other methods are thread-safe.
 */
final class DiskWatchdog implements NodeAlarmSource, ChannelListener, AutoCloseable {
    static final long TICK_MS = 500;
    static final String ALARM = "DISK_STALLED";
    static final String SLOW_ALARM = "DISK_SLOW";
    static final String THREAD_ALARM = "THREAD_STALLED";

    /** How long an executor is busy before its task is logged. */
    private static final int BUSY_TICKS = 4;

    /** How long a peer's report of its disk's speed is valid. */
    private static final int REPORT_TICKS = 6;

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);

    /**
     * Matches the names of the channels to suspend. These carry the replication strategies, the
     * Raft groups, the controller, and the election of the node that sends alert notifications.
     */
    private static final Predicate<String> SUSPENDED =
            Pattern.compile("group/.*|log\\d+-.*|controller|mastership|duty-.*").asMatchPredicate();

    /**
     * The message types. A message is the type byte, the requester's tick number and, optionally,
     * the sender's {@link DiskSpeed}.
     */
    private static final byte REQUEST = 1;

    private static final byte HEALTHY = 2;
    private static final int MESSAGE_BYTES = 1 + Long.BYTES;

    /**
     * The watchdog's operations that may block on the disk.
     *
     * @param probeThread runs the probes, one at a time
     * @param logThread writes the log, which may be on the stalled disk
     */
    record Io(DiskProbe probe, Executor probeThread, Executor logThread) {}

    private record Report(DiskSpeed speed, long receivedTick) {}

    private final int timeoutTicks;

    /** The maximum latency of a healthy disk, in ticks. */
    private final int promptTicks;

    private final NodeTransport transport;
    private final ChannelSuspension suspension;
    private final Supplier<List<DiskUser>> users;
    private final Io io;
    private final NodeChannel channel;
    private final StallDetector detector = new StallDetector();
    private final OwnProbe probe = new OwnProbe();
    private final TaskSampler tasks;
    private final SlowDiskDetector slowness;
    private final ReplacementPolicy policy;
    private final Map<NodeId, Report> reports = new ConcurrentHashMap<>();

    /**
     * For each peer, the tick number of its latest health request that this node has not answered
     * yet.
     */
    private final Map<NodeId, Long> requests = new ConcurrentHashMap<>();

    /**
     * For each peer, the tick number of the latest health request that it has answered as healthy.
     */
    private final Map<NodeId, Long> confirmed = new ConcurrentHashMap<>();

    private volatile Wait longest = Wait.NONE;
    private volatile @Nullable ReplicaAlarm alarm;
    private volatile DiskSpeed speed = new DiskSpeed(DiskSpeed.State.NORMAL, 0);
    private volatile long tick;
    private boolean isWithdrawn;

    DiskWatchdog(
            long timeoutMs,
            NodeTransport transport,
            ChannelSuspension suspension,
            Supplier<List<DiskUser>> users,
            Supplier<Optional<ClientPortHealth>> ports,
            Io io) {
        this.timeoutTicks = (int) Math.ceilDiv(timeoutMs, TICK_MS);
        this.promptTicks = Math.max(2, timeoutTicks / 4);
        this.transport = transport;
        this.suspension = suspension;
        this.users = users;
        this.io = io;
        this.tasks = new TaskSampler(io.logThread());
        this.slowness = new SlowDiskDetector(timeoutTicks);
        this.policy = new ReplacementPolicy(transport.self(), ports, io.logThread());
        this.channel = transport.open("disk-health", this);
    }

    /**
     * Checks whether the pending disk operations have made progress, and raises or clears the stall
     * alarm. Must be called every {@link #TICK_MS} milliseconds.
     */
    void tick() {
        long next = tick + 1;
        tick = next;
        List<DiskUser> current = new ArrayList<>(users.get());
        current.add(probe);
        StallDetector.Waits waits = detector.sample(current);
        Wait wait = waits.disk().longer(waits.thread());
        longest = wait;
        SerialExecutor busy = waits.thread().executor();
        if (busy != null && waits.thread().samples() >= Math.min(BUSY_TICKS, timeoutTicks / 2)) {
            tasks.sample(waits.thread(), busy);
        }
        checkSpeed(current);
        // The periodic probe detects a stall even on an idle node.
        if (!requests.isEmpty()
                || slowness.isSuspect()
                || tick % Math.max(1, timeoutTicks / 2) == 0) {
            probe.start();
        }
        if (slowness.isSuspect() || (wait.samples() >= timeoutTicks / 2 && !isWithdrawn)) {
            transport.nodes().forEach(peer -> send(peer, REQUEST, tick));
        }
        if (wait.samples() >= timeoutTicks) {
            // A stalled disk also stops the probe, which has started by half of the timeout.
            stalled(
                    wait,
                    waits.disk().samples() >= Math.min(promptTicks, timeoutTicks / 2),
                    current);
        } else if (alarm != null && wait.samples() == 0) {
            recovered(alarm.kind());
        }
    }

    private void checkSpeed(List<DiskUser> current) {
        List<WatchedReplica> replicas =
                current.stream().flatMap(user -> user.replicas().stream()).toList();
        DiskSpeed now = slowness.sample(tick, replicas, probe.progress);
        if (speed.isNormal() && !now.isNormal()) {
            io.logThread()
                    .execute(() -> LOG.warn("Alarm {}: {}", SLOW_ALARM, slowAlarm(now).message()));
        } else if (!speed.isNormal() && now.isNormal()) {
            io.logThread()
                    .execute(() -> LOG.info("The disk is fast again; cleared {}", SLOW_ALARM));
        }
        speed = now;
        reports.values().removeIf(report -> tick - report.receivedTick() > REPORT_TICKS);
        Map<NodeId, DiskSpeed> peers = new HashMap<>();
        reports.forEach((peer, report) -> peers.put(peer, report.speed()));
        policy.apply(
                tick,
                current,
                replicas,
                new ReplacementPolicy.Disks(now, peers, responsivePeers()));
    }

    private ReplicaAlarm slowAlarm(DiskSpeed now) {
        String condition = now.state() == DiskSpeed.State.SLOW ? "is slow" : "was slow recently";
        return new ReplicaAlarm(
                SLOW_ALARM,
                "",
                now.latencyMs(),
                "The disk of node %s %s; an fsync takes %d ms."
                        .formatted(transport.self(), condition, now.latencyMs()));
    }

    private void stalled(Wait wait, boolean isDisk, List<DiskUser> current) {
        String kind = isDisk ? ALARM : THREAD_ALARM;
        ReplicaAlarm before = alarm;
        boolean isNew = before == null || !before.kind().equals(kind);
        if (!isWithdrawn && ReplacementPolicy.canWithdraw(current, responsivePeers())) {
            isWithdrawn = true;
            isNew = true;
            suspension.suspendChannels(SUSPENDED);
        }
        long seconds = TimeUnit.MILLISECONDS.toSeconds(wait.samples() * TICK_MS);
        String task = tasks.taskOf(wait);
        String message =
                "On node %s, %s has made no progress for %d s. %s%s %s"
                        .formatted(
                                transport.self(),
                                wait.name(),
                                seconds,
                                task.isEmpty() ? "" : "It is running " + task + ". ",
                                isWithdrawn
                                        ? "The node has withdrawn from replication and elections"
                                                + " until the stall ends."
                                        : "No healthy node can take over.",
                                isDisk
                                        ? "Check the disk."
                                        : "The disk completes its fsyncs; see the node's log.");
        alarm = new ReplicaAlarm(kind, "", seconds, message);
        if (isNew) {
            io.logThread().execute(() -> LOG.error("Alarm {}: {}", kind, message));
        }
    }

    private void recovered(String kind) {
        alarm = null;
        isWithdrawn = false;
        suspension.suspendChannels(_ -> false);
        io.logThread().execute(() -> LOG.warn("The stall has ended; cleared {}", kind));
    }

    private Set<NodeId> responsivePeers() {
        return confirmed.entrySet().stream()
                .filter(response -> tick - response.getValue() <= promptTicks)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private void send(NodeId peer, byte kind, long requestTick) {
        ByteBuffer message =
                ByteBuffer.allocate(MESSAGE_BYTES + DiskSpeed.BYTES).put(kind).putLong(requestTick);
        boolean _ = channel.send(peer, speed.writeTo(message).flip());
    }

    boolean isStalled() {
        return alarm != null;
    }

    boolean isSlow(NodeId node) {
        if (node.equals(transport.self())) {
            return !speed.isNormal();
        }
        Report report = reports.get(node);
        return report != null && !report.speed().isNormal();
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        ReplicaAlarm stall = alarm;
        if (stall != null) {
            return List.of(stall);
        }
        DiskSpeed now = speed;
        return now.isNormal() ? List.of() : List.of(slowAlarm(now));
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        if (message.remaining() >= MESSAGE_BYTES) {
            byte kind = message.get();
            if (kind == REQUEST) {
                requests.put(from, message.getLong());
            } else if (kind == HEALTHY) {
                confirmed.put(from, message.getLong());
            } else {
                return;
            }
            DiskSpeed.readFrom(message)
                    .ifPresent(reported -> reports.put(from, new Report(reported, tick)));
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        requests.remove(peer);
        confirmed.remove(peer);
    }

    @Override
    public void close() {
        channel.close();
        suspension.suspendChannels(_ -> false);
    }

    /**
     * Probes this node's disk, one probe at a time. If the disk is healthy, it answers the peers'
     * health requests that arrived before the probe started.
     */
    private final class OwnProbe implements DiskUser {
        private volatile FsyncProgress progress = new FsyncProgress(false, 0, 0);

        void start() {
            FsyncProgress before = progress;
            if (!before.isWaiting()) {
                progress = new FsyncProgress(true, before.completed(), before.totalNs());
                long startNs = transport.clock().monotonicNs();
                Map<NodeId, Long> pending = Map.copyOf(requests);
                pending.forEach(requests::remove);
                io.probeThread().execute(() -> run(pending, startNs));
            }
        }

        private void run(Map<NodeId, Long> pending, long startNs) {
            boolean isHealthy = io.probe().fsync() && longest.samples() < promptTicks;
            FsyncProgress before = progress;
            long durationNs = transport.clock().monotonicNs() - startNs;
            progress =
                    new FsyncProgress(false, before.completed() + 1, before.totalNs() + durationNs);
            if (isHealthy) {
                pending.forEach((peer, requestTick) -> send(peer, HEALTHY, requestTick));
            }
        }

        @Override
        public List<DiskActivity> activities() {
            FsyncProgress now = progress;
            return List.of(
                    new DiskActivity(
                            "an fsync in the data directory", now.isWaiting(), now.completed()));
        }

        @Override
        public Map<String, SerialExecutor> executors() {
            return Map.of();
        }

        @Override
        public Set<NodeId> successors() {
            return Set.of();
        }

        @Override
        public Set<NodeId> quorum() {
            return Set.of();
        }

        @Override
        public List<WatchedReplica> replicas() {
            return List.of();
        }

        @Override
        public boolean resignLeadership() {
            return false;
        }
    }
}
