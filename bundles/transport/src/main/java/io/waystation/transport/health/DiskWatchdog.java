package io.waystation.transport.health;

import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.health.DiskActivity;
import io.waystation.spi.health.DiskUser;
import io.waystation.spi.transport.ChannelListener;
import io.waystation.spi.transport.NodeChannel;
import io.waystation.spi.transport.NodeTransport;
import io.waystation.transport.health.StallDetector.Wait;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Raises an alarm when this node's disk stalls. If healthy nodes can take over, it also suspends
 * this node's replication and election channels.
 *
 * <p>Once the disk has stalled for half of the stall timeout, the node sends its peers a health
 * request on every tick. A peer responds only after a successful fsync, and only if its own disk is
 * making progress. A late response is ignored, so no node suspends its channels when all disks are
 * slow.
 *
 * <p>{@link #tick} must be called from a single thread. It never accesses the disk and never writes
 * log messages. All other methods are thread-safe.
 */
final class DiskWatchdog implements NodeAlarmSource, ChannelListener, AutoCloseable {
    static final long TICK_MS = 500;
    static final String ALARM = "DISK_STALLED";

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);

    /**
     * Matches the names of the channels to suspend. These carry the replication strategies, the
     * Raft groups, the controller, and the election of the node that sends alert notifications.
     */
    private static final Predicate<String> SUSPENDED =
            Pattern.compile("group/.*|log\\d+-.*|controller|mastership|duty-.*").asMatchPredicate();

    /** The message types. A message is the type byte followed by the requester's tick number. */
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
    private long tick;
    private boolean isWithdrawn;

    DiskWatchdog(
            long timeoutMs,
            NodeTransport transport,
            ChannelSuspension suspension,
            Supplier<List<DiskUser>> users,
            Io io) {
        this.timeoutTicks = (int) Math.ceilDiv(timeoutMs, TICK_MS);
        this.promptTicks = Math.max(2, timeoutTicks / 4);
        this.transport = transport;
        this.suspension = suspension;
        this.users = users;
        this.io = io;
        this.channel = transport.open("disk-health", this);
    }

    /**
     * Checks whether the pending disk operations have made progress, and raises or clears the stall
     * alarm. Must be called every {@link #TICK_MS} milliseconds.
     */
    void tick() {
        tick++;
        List<DiskUser> current = new ArrayList<>(users.get());
        current.add(probe);
        Wait wait = detector.sample(current);
        longest = wait;
        // The periodic probe detects a stall even on an idle node.
        if (!requests.isEmpty() || tick % Math.max(1, timeoutTicks / 2) == 0) {
            probe.start();
        }
        if (wait.samples() >= timeoutTicks / 2 && !isWithdrawn) {
            transport.nodes().forEach(peer -> send(peer, REQUEST, tick));
        }
        if (wait.samples() >= timeoutTicks) {
            stalled(wait, current);
        } else if (alarm != null && wait.samples() == 0) {
            recovered();
        }
    }

    private void stalled(Wait wait, List<DiskUser> current) {
        boolean isNew = alarm == null;
        if (!isWithdrawn && canWithdraw(current)) {
            isWithdrawn = true;
            isNew = true;
            suspension.suspendChannels(SUSPENDED);
        }
        long seconds = TimeUnit.MILLISECONDS.toSeconds(wait.samples() * TICK_MS);
        String message =
                "On node %s, %s has made no progress for %d s. %s Check the disk."
                        .formatted(
                                transport.self(),
                                wait.name(),
                                seconds,
                                isWithdrawn
                                        ? "The node has withdrawn from replication and elections"
                                                + " until the disk responds."
                                        : "No healthy node can take over.");
        alarm = new ReplicaAlarm(ALARM, "", seconds, message);
        if (isNew) {
            io.logThread().execute(() -> LOG.error("Alarm {}: {}", ALARM, message));
        }
    }

    private void recovered() {
        alarm = null;
        isWithdrawn = false;
        suspension.suspendChannels(_ -> false);
        io.logThread().execute(() -> LOG.warn("The disk responds again; cleared {}", ALARM));
    }

    private boolean canWithdraw(List<DiskUser> current) {
        Set<NodeId> healthy = new HashSet<>();
        confirmed.forEach(
                (peer, requestTick) -> {
                    if (tick - requestTick <= promptTicks) {
                        healthy.add(peer);
                    }
                });
        return current.stream().anyMatch(user -> !Collections.disjoint(user.successors(), healthy))
                && current.stream().allMatch(user -> hasMajority(user.quorum(), healthy));
    }

    private static boolean hasMajority(Set<NodeId> quorum, Set<NodeId> healthy) {
        return quorum.isEmpty()
                || quorum.stream().filter(healthy::contains).count() > quorum.size() / 2;
    }

    private void send(NodeId peer, byte kind, long requestTick) {
        boolean unused =
                channel.send(
                        peer,
                        ByteBuffer.allocate(MESSAGE_BYTES).put(kind).putLong(requestTick).flip());
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        ReplicaAlarm active = alarm;
        return active == null ? List.of() : List.of(active);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        if (message.remaining() >= MESSAGE_BYTES) {
            byte kind = message.get();
            if (kind == REQUEST) {
                requests.put(from, message.getLong());
            } else if (kind == HEALTHY) {
                confirmed.put(from, message.getLong());
            }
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
        private final AtomicLong completed = new AtomicLong();
        private long started;

        void start() {
            if (started == completed.get()) {
                started++;
                Map<NodeId, Long> pending = Map.copyOf(requests);
                pending.forEach(requests::remove);
                io.probeThread().execute(() -> run(pending));
            }
        }

        private void run(Map<NodeId, Long> pending) {
            boolean isHealthy = io.probe().fsync() && longest.samples() < promptTicks;
            completed.incrementAndGet();
            if (isHealthy) {
                pending.forEach((peer, requestTick) -> send(peer, HEALTHY, requestTick));
            }
        }

        @Override
        public List<DiskActivity> activities() {
            long done = completed.get();
            return List.of(
                    new DiskActivity("an fsync in the data directory", started > done, done));
        }

        @Override
        public Map<String, SerialExecutor> executors() {
            return Map.of();
        }

        @Override
        public Set<NodeId> successors() {
            return Set.of();
        }
    }
}
