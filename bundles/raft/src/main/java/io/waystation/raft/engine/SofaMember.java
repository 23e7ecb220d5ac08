package io.waystation.raft.engine;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.ElectionPriority;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.RaftOptions;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.raft.rpc.GroupChannel;
import io.waystation.raft.rpc.LogOwner;
import io.waystation.raft.rpc.MemberOptions;
import io.waystation.raft.rpc.PeerIds;
import io.waystation.raft.rpc.VoteGate;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A SOFAJRaft node with its channel and worker threads. Thread-safe.
 *
 * <p>A follower that loses its connection to the leader shortens its election timeout. It still
 * runs a pre-vote, and members that receive the leader's heartbeats reject it. A single broken
 * connection therefore causes no election. The next change of term or vote restores the normal
 * timeout. A recently started member waits longer before it becomes a candidate, but votes for
 * others without that delay.
 */
final class SofaMember implements GroupChannel.ConnectionListener, AutoCloseable {
    /**
     * The shortened election timeout that applies after the connection to the leader is lost. The
     * random delay is added to it.
     */
    private static final int SUSPECT_TIMEOUT_MS = 100;

    /** The number of heartbeats per election timeout, which matches SOFAJRaft's default. */
    private static final int HEARTBEATS_PER_TIMEOUT = 10;

    /**
     * The maximum number of in-flight proposals. It is half the capacity of SOFAJRaft's queues, so
     * that they never overflow.
     */
    static final int PROPOSALS_MAX = 1024;

    private static final int QUEUE_LENGTH = 2 * PROPOSALS_MAX;
    private static final int RPC_TIMEOUTS = 3;
    private static final int REQUEST_BYTES = 256 << 10;
    private static final int REQUESTS_IN_FLIGHT_MAX = 64;
    private static final int WORKERS = 4;
    private static final int WORKER_QUEUE_LENGTH = 1024;
    private static final int IDLE_S = 30;

    private final VoteGate gate;
    private final GroupChannel channel;
    private final ThreadPoolExecutor workers;
    private final NodeImpl node;
    private final MemberChanges changes;
    private final MemberOptions options;
    private final RaftTimes times;
    private final long startedNs = System.nanoTime();

    /** Serializes the changes of the election timeout that follow connection events. */
    private final Object timeoutLock = new Object();

    private boolean isClosed;

    /**
     * The configuration of a member.
     *
     * @param voters the initial voters of a new log, or empty to join an existing group
     * @param snapshotUri the location of the snapshot storage
     * @param snapshotFrames the minimum number of frames between snapshots, or 0 for no minimum
     * @param owner the log's owner, or null for a member that catches up from snapshots
     * @param gate restricts the member's vote after a restart
     */
    record Setup(
            String name,
            RaftMember self,
            Configuration voters,
            RaftTimes times,
            String snapshotUri,
            int snapshotFrames,
            @Nullable LogOwner owner,
            VoteGate gate) {}

    SofaMember(Setup setup, GroupServices services, StateMachine machine, NodeTransport transport) {
        this.workers = workers("raft-" + setup.name());
        this.gate = setup.gate();
        this.channel = new GroupChannel(transport, setup.name(), workers, setup.owner(), gate);
        PeerId self = PeerIds.of(setup.self());
        // SOFAJRaft requires the member's address to be registered at startup. The address is never
        // unregistered, because the node's other Raft groups share it.
        NodeManager.getInstance().addAddress(self.getEndpoint());
        this.node = new NodeImpl(setup.name(), self);
        this.changes = new MemberChanges(node);
        this.options = options(setup, services, machine);
        this.times = setup.times();
        services.votes().onChange(() -> options.setElectionTimeoutMs(times.electionTimeoutMs()));
        boolean isStarted = false;
        try {
            isStarted = node.init(options);
        } finally {
            if (!isStarted) {
                close();
            }
        }
        if (!isStarted) {
            throw new WaystationException(
                    Category.ERROR,
                    "Raft group " + setup.name() + " cannot start on this node: see the log");
        }
        gate.start(() -> otherVoters(setup.self()));
        channel.setConnectionListener(this);
    }

    private Set<NodeId> otherVoters(RaftMember self) {
        return changes.current().voters().stream()
                .map(RaftMember::node)
                .filter(voter -> !voter.equals(self.node()))
                .collect(Collectors.toSet());
    }

    /** Implements {@link io.waystation.raft.RaftLog#missingAtElection}. */
    Set<NodeId> missingAtElection() {
        return gate.missing(channel::isConnected);
    }

    /** Implements {@link io.waystation.raft.RaftGroup#reportEmpty}. */
    void reportEmpty(NodeId peer) {
        gate.reportEmpty(peer);
    }

    private static ThreadPoolExecutor workers(String name) {
        ThreadPoolExecutor workers =
                new ThreadPoolExecutor(
                        WORKERS,
                        WORKERS,
                        IDLE_S,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(WORKER_QUEUE_LENGTH),
                        task -> {
                            Thread thread = new Thread(task, name);
                            thread.setDaemon(true);
                            return thread;
                        });
        workers.allowCoreThreadTimeOut(true);
        return workers;
    }

    private MemberOptions options(Setup setup, GroupServices services, StateMachine machine) {
        int electionMs = setup.times().electionTimeoutMs();
        MemberOptions member = new MemberOptions(channel, () -> isFollowing(setup.self()));
        member.setInitialConf(setup.voters());
        member.setServiceFactory(services);
        member.setFsm(machine);
        member.setLogUri("log");
        member.setRaftMetaUri("vote");
        member.setSnapshotUri(setup.snapshotUri());
        member.setElectionTimeoutMs(electionMs);
        member.setSnapshotIntervalSecs(setup.times().snapshotIntervalS());
        member.setSnapshotLogIndexMargin(setup.snapshotFrames());
        member.setRpcConnectTimeoutMs(electionMs);
        member.setRpcDefaultTimeout(RPC_TIMEOUTS * electionMs);
        if (setup.owner() != null) {
            member.setRpcInstallSnapshotTimeout(RPC_TIMEOUTS * electionMs);
        }
        member.setRpcProcessorThreadPoolSize(WORKERS);
        member.setTimerPoolSize(1);
        member.setDisableCli(true);
        RaftOptions raft = member.getRaftOptions();
        raft.setMaxElectionDelayMs(setup.times().electionDelayMs());
        raft.setDisruptorBufferSize(QUEUE_LENGTH);
        raft.setMaxBodySize(REQUEST_BYTES);
        raft.setMaxReplicatorInflightMsgs(REQUESTS_IN_FLIGHT_MAX);
        raft.setSyncMeta(true);
        return member;
    }

    @Override
    public void onDisconnected(NodeId peer) {
        updateElectionTimeout(peer);
    }

    @Override
    public void onConnected(NodeId peer) {
        changes.current()
                .all()
                .filter(member -> member.node().equals(peer))
                .forEach(member -> channel.startReplication(PeerIds.of(member)));
        updateElectionTimeout(peer);
    }

    /**
     * Adjusts the election timeout if the peer is the leader. Uses the current connection state,
     * because connection events can arrive out of order.
     */
    private void updateElectionTimeout(NodeId peer) {
        synchronized (timeoutLock) {
            if (!peer.equals(leader())) {
                return;
            }
            if (channel.isConnected(peer)) {
                setElectionTimeout(times.electionTimeoutMs(), 0);
            } else {
                setElectionTimeout(suspectTimeoutMs(), isWarmingUp() ? times.electionDelayMs() : 0);
            }
        }
    }

    private boolean isFollowing(RaftMember self) {
        NodeId leader = leader();
        return leader != null && !leader.equals(self.node()) && channel.isConnected(leader);
    }

    private int suspectTimeoutMs() {
        return Math.min(SUSPECT_TIMEOUT_MS, times.electionTimeoutMs());
    }

    private boolean isWarmingUp() {
        return System.nanoTime() - startedNs < TimeUnit.SECONDS.toNanos(times.warmUpS());
    }

    /**
     * Shortens the first election timeout. This is used when a broker group has just switched to
     * Raft from another replication strategy, because no leader exists yet.
     */
    void electEarly() {
        setElectionTimeout(suspectTimeoutMs(), 0);
    }

    private @Nullable NodeId leader() {
        PeerId leader = node.getLeaderId();
        return leader == null ? null : PeerIds.node(leader);
    }

    MemberChanges changes() {
        return changes;
    }

    /**
     * Changes the election timeout.
     *
     * @param timeoutMs how long this member must go without a heartbeat before it grants votes to
     *     other members
     * @param candidacyDelayMs the minimum additional delay before this member becomes a candidate
     *     itself
     */
    private void setElectionTimeout(int timeoutMs, int candidacyDelayMs) {
        if (options.baseElectionTimeoutMs() != timeoutMs) {
            int candidacyTimeoutMs = timeoutMs + candidacyDelayMs;
            node.resetElectionTimeoutMs(candidacyTimeoutMs);
            options.replaceElectionTimeoutMs(candidacyTimeoutMs, timeoutMs);
            channel.setReplicatorTimeouts(
                    times.electionTimeoutMs() / HEARTBEATS_PER_TIMEOUT, times.electionTimeoutMs());
        }
    }

    /**
     * Submits a copy of the data to SOFAJRaft, which reports the outcome to the proposal.
     *
     * @param expectedTerm the term in which this member must be the leader, or -1 for any term
     */
    void apply(ByteBuffer data, Proposal proposal, long expectedTerm) {
        ByteBuffer copy = ByteBuffer.allocate(data.remaining()).put(data.duplicate()).flip();
        try {
            node.apply(new Task(copy, proposal, expectedTerm));
        } catch (IllegalStateException closing) {
            // The SOFAJRaft node is shutting down and has already failed the proposal.
            return;
        }
    }

    /** Returns a follower's match index; see {@link GroupChannel#matchIndex}. */
    long matchIndex(RaftMember follower) {
        return channel.matchIndex(PeerIds.of(follower));
    }

    /** Implements {@link io.waystation.raft.RaftLog#setElectable}. */
    void setElectable(boolean isElectable) {
        int priority = isElectable ? ElectionPriority.Disabled : ElectionPriority.NotElected;
        PeerId self = node.getNodeId().getPeerId();
        if (self.getPriority() != priority) {
            self.setPriority(priority);
        }
    }

    /** Implements {@link io.waystation.raft.RaftLog#handOver}. */
    boolean handOver(@Nullable NodeId to) {
        Optional<PeerId> target =
                to == null
                        ? Optional.of(PeerId.ANY_PEER)
                        : changes.current().voters().stream()
                                .filter(voter -> voter.node().equals(to))
                                .map(PeerIds::of)
                                .findFirst();
        return target.isPresent() && node.transferLeadershipTo(target.get()).isOk();
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        gate.stop();
        node.shutdown();
        channel.close();
        try {
            node.join();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        workers.shutdown();
    }
}
