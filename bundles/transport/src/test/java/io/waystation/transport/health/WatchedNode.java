package io.waystation.transport.health;

import io.waystation.internal.health.ClientPortHealth;
import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.DiskUser;
import io.waystation.internal.health.FsyncProgress;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.MasterFault;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A watchdog with a simulated replica, disk, clock and network. Not thread-safe. */
final class WatchedNode extends StandaloneTransport
        implements DiskUser, WatchedReplica, ClientPortHealth, NodeChannel, NodeClock {
    static final int TIMEOUT_TICKS = 20;

    /** The hand-overs that the policy has requested, by the time in milliseconds. */
    final NavigableMap<Long, String> resignations = new TreeMap<>();

    final NodeId id;
    final DiskWatchdog watchdog;
    Predicate<String> suspended = _ -> false;
    Set<NodeId> successors = Set.of();
    Set<NodeId> quorum = Set.of();
    Map<String, SerialExecutor> executors = Map.of();
    boolean isLogWaiting;
    long completed;
    int probeTicks;

    /** The duration of each of the log's consecutive fsyncs; 0 for an idle log. */
    long fsyncMs = 5;

    Set<NodeId> slowPeers = Set.of();
    Set<NodeId> openPorts = Set.of();
    Set<NodeId> closedPorts = Set.of();
    boolean isLeader;
    boolean isDiskFull;
    boolean isLogThreadBlocked;
    int messageBytesMax = Integer.MAX_VALUE;
    private final Map<NodeId, WatchedNode> nodes;
    private long nowMs;
    private long pendingMs;
    private long fsyncs;
    private long fsyncsMs;
    private Runnable probe;
    private int probeAge;

    WatchedNode(String name, Map<NodeId, WatchedNode> nodes) {
        super(new NodeId(name));
        this.nodes = nodes;
        id = self();
        nodes.put(id, this);
        watchdog =
                new DiskWatchdog(
                        TIMEOUT_TICKS * DiskWatchdog.TICK_MS,
                        this,
                        names -> suspended = names,
                        () -> List.of(this),
                        () -> Optional.of(this),
                        new DiskWatchdog.Io(() -> !isDiskFull, task -> probe = task, this::log));
    }

    private void log(Runnable task) {
        if (!isLogThreadBlocked) {
            task.run();
        }
    }

    void step() {
        nowMs += DiskWatchdog.TICK_MS;
        if (fsyncMs > 0) {
            pendingMs += DiskWatchdog.TICK_MS;
            fsyncs += pendingMs / fsyncMs;
            fsyncsMs += pendingMs - pendingMs % fsyncMs;
            pendingMs %= fsyncMs;
        }
        watchdog.tick();
        if (probe != null && probeAge++ >= probeTicks) {
            probe.run();
            probe = null;
            probeAge = 0;
        }
    }

    boolean isWithdrawn() {
        return suspended.test("mastership");
    }

    ReplicaAlarm alarm() {
        return watchdog.alarms().getFirst();
    }

    @Override
    public List<DiskActivity> activities() {
        return List.of(new DiskActivity("the log", isLogWaiting, completed));
    }

    @Override
    public Map<String, SerialExecutor> executors() {
        return executors;
    }

    @Override
    public Set<NodeId> successors() {
        return successors;
    }

    @Override
    public Set<NodeId> quorum() {
        return quorum;
    }

    @Override
    public boolean resignLeadership() {
        boolean wasLeader = isLeader;
        isLeader = false;
        return wasLeader;
    }

    @Override
    public List<WatchedReplica> replicas() {
        return List.of(this);
    }

    @Override
    public GroupName group() {
        return new GroupName("g1");
    }

    @Override
    public FsyncProgress fsyncs() {
        return new FsyncProgress(fsyncMs > 0, fsyncs, TimeUnit.MILLISECONDS.toNanos(fsyncsMs));
    }

    @Override
    public void resign(List<NodeId> candidates, MasterFault fault) {
        resignations.put(nowMs, fault + " " + candidates);
    }

    @Override
    public void setSlowPeers(Set<NodeId> peers) {
        slowPeers = peers;
    }

    @Override
    public boolean isUnreachable(GroupName group, NodeId node) {
        return closedPorts.contains(node);
    }

    @Override
    public boolean isReachable(GroupName group, NodeId node) {
        return openPorts.contains(node);
    }

    @Override
    public NodeClock clock() {
        return this;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicNs() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public Set<NodeId> nodes() {
        return nodes.keySet();
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        return this;
    }

    @Override
    public boolean send(NodeId to, ByteBuffer message) {
        if (isConnected(to)) {
            nodes.get(to)
                    .watchdog
                    .received(id, message.limit(Math.min(message.limit(), messageBytesMax)));
        }
        return isConnected(to);
    }

    @Override
    public boolean isConnected(NodeId node) {
        return !node.equals(id);
    }

    @Override
    public void close() {}
}
