package io.waystation.raft.engine;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.ElectionPriority;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.RaftOptions;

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
import io.waystation.spi.transport.NodeTransport;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A member that SOFAJRaft runs, with its channel and its threads. Thread-safe.
 *
 * <p>Members that have lost the connection to their leader suspect that it is gone, and do not wait
 * for the whole election timeout. Each still asks the others before it stands (SOFAJRaft's
 * pre-vote), and those that hear from the leader say no: a single broken connection elects nobody.
 * With the next change of term or vote a leader is as safe as before. A member that has just
 * started waits longer, but votes for others at once.
 */
final class SofaMember implements GroupChannel.Watch, AutoCloseable {
    /** How long a suspected leader is waited for, and the random part. */
    private static final int SUSPICION_MS = 100;

    /** Of an election timeout, for a sign of life: as SOFAJRaft has it. */
    private static final int HEARTBEATS = 10;

    /** Half of what SOFAJRaft's queues hold, so that they never refuse one. */
    static final int PROPOSALS_MAX = 1024;

    private static final int QUEUE_LENGTH = 2 * PROPOSALS_MAX;
    private static final int RPC_TIMEOUTS = 3;
    private static final int REQUEST_BYTES = 256 << 10;
    private static final int REQUESTS_UNDER_WAY = 64;
    private static final int WORKERS = 4;
    private static final int WORK_MAX = 1024;
    private static final int IDLE_S = 30;

    private final VoteGate gate;
    private final GroupChannel channel;
    private final ThreadPoolExecutor workers;
    private final NodeImpl node;
    private final MemberChanges changes;
    private final MemberOptions options;
    private final RaftTimes times;
    private final long startedNs = System.nanoTime();

    /** Held while it is decided how long a leader is waited for. */
    private final Object pace = new Object();

    private boolean isClosed;

    /**
     * What a member is.
     *
     * @param voters when its log is new; none when it joins a group that there is
     * @param snapshotUri for the snapshots' storage
     * @param snapshotFrames fewer frames than that since the last one make no snapshot; 0 for any
     * @param owner as for {@link GroupChannel}
     * @param gate restricts its vote after a restart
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
        // Stays there for good: a start looks for it, and may be of another of the node's groups.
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
        channel.watch(this);
    }

    private Set<NodeId> otherVoters(RaftMember self) {
        return changes.known().voters().stream()
                .map(RaftMember::node)
                .filter(voter -> !voter.equals(self.node()))
                .collect(Collectors.toSet());
    }

    /** As {@link io.waystation.raft.RaftLog#missingAtElection}. */
    Set<NodeId> missingAtElection() {
        return gate.missing(channel::isConnected);
    }

    /** As {@link io.waystation.raft.RaftGroup#reportEmpty}. */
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
                        new LinkedBlockingQueue<>(WORK_MAX),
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
        MemberOptions member = new MemberOptions(channel);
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
        raft.setMaxReplicatorInflightMsgs(REQUESTS_UNDER_WAY);
        raft.setSyncMeta(true);
        return member;
    }

    @Override
    public void lost(NodeId peer) {
        lookAtLeader(peer);
    }

    @Override
    public void found(NodeId peer) {
        changes.known()
                .all()
                .filter(member -> member.node().equals(peer))
                .forEach(member -> channel.feed(PeerIds.of(member)));
        lookAtLeader(peer);
    }

    /** Goes by the connection as it is now: news of it may come in another order. */
    private void lookAtLeader(NodeId peer) {
        synchronized (pace) {
            if (!peer.equals(leader())) {
                return;
            }
            if (channel.isConnected(peer)) {
                expectSignsOfLifeWithin(times.electionTimeoutMs(), 0);
            } else {
                expectSignsOfLifeWithin(suspicionMs(), isNew() ? times.electionDelayMs() : 0);
            }
        }
    }

    private int suspicionMs() {
        return Math.min(SUSPICION_MS, times.electionTimeoutMs());
    }

    private boolean isNew() {
        return System.nanoTime() - startedNs < TimeUnit.SECONDS.toNanos(times.headStartS());
    }

    /** The group goes on where another has ended: there is no leader to be waited for. */
    void expectNobody() {
        expectSignsOfLifeWithin(suspicionMs(), 0);
    }

    /** As {@link io.waystation.raft.RaftLog#leader}. */
    @Nullable NodeId leader() {
        PeerId leader = node.getLeaderId();
        return leader == null ? null : PeerIds.node(leader);
    }

    MemberChanges changes() {
        return changes;
    }

    /**
     * @param timeoutMs after it this member votes for another
     * @param headStartMs and so much later, at the earliest, it stands itself
     */
    private void expectSignsOfLifeWithin(int timeoutMs, int headStartMs) {
        if (options.getElectionTimeoutMs() != timeoutMs) {
            int standMs = timeoutMs + headStartMs;
            node.resetElectionTimeoutMs(standMs);
            options.replaceElectionTimeoutMs(standMs, timeoutMs);
            channel.setPace(times.electionTimeoutMs() / HEARTBEATS, times.electionTimeoutMs());
        }
    }

    /**
     * Hands a copy of the data to SOFAJRaft, which tells what becomes of it.
     *
     * @param expectedTerm of the leader, or -1 for any
     */
    void apply(ByteBuffer data, Proposal proposal, long expectedTerm) {
        ByteBuffer copy = ByteBuffer.allocate(data.remaining()).put(data.duplicate()).flip();
        try {
            node.apply(new Task(copy, proposal, expectedTerm));
        } catch (IllegalStateException closing) {
            // SOFAJRaft tells the proposal.
            return;
        }
    }

    /** As a leader's {@link GroupChannel#heldBy}. */
    long heldBy(RaftMember follower) {
        return channel.heldBy(PeerIds.of(follower));
    }

    /** As {@link io.waystation.raft.RaftLog#stand}. */
    void stand(boolean isStanding) {
        int priority = isStanding ? ElectionPriority.Disabled : ElectionPriority.NotElected;
        PeerId self = node.getNodeId().getPeerId();
        if (self.getPriority() != priority) {
            self.setPriority(priority);
        }
    }

    /** As {@link io.waystation.raft.RaftLog#handOver}. */
    boolean handOver(@Nullable NodeId to) {
        Optional<PeerId> heir =
                to == null
                        ? Optional.of(PeerId.ANY_PEER)
                        : changes.known().voters().stream()
                                .filter(voter -> voter.node().equals(to))
                                .map(PeerIds::of)
                                .findFirst();
        return heir.isPresent() && node.transferLeadershipTo(heir.get()).isOk();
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
