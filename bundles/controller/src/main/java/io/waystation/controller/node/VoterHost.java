package io.waystation.controller.node;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.protocol.Membership;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.RecordCodec.Snapshot;
import io.waystation.controller.protocol.Voter;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.controller.protocol.VoterPorts;
import io.waystation.raft.RaftGroup;
import io.waystation.raft.RaftGroupOptions;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.raft.RaftTimes;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A running controller voter, from its start until it is closed. It owns the voter's thread, its
 * database and its member of the controller's Raft group.
 */
final class VoterHost implements VoterPorts, Membership, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(VoterHost.class);
    static final String RAFT_GROUP = "controller";
    private static final int TASKS_MAX = 10_000;

    /**
     * The tick interval of a follower, which is long because a follower only reacts to messages.
     */
    private static final long IDLE_TICK_NS = 5 * VoterOptions.TICK_NS;

    private final NodeId self;
    private final ControllerNode node;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final ControllerDatabase database;
    private final LeaseExtensionFile leaseExtension;
    private final VoterMachine machine;
    private final Voter voter;
    private final Proposals proposals =
            new Proposals((command, listener) -> raft().propose(command, listener));
    private final AtomicBoolean isPollQueued = new AtomicBoolean();
    private @Nullable volatile RaftGroup raft;

    /** Whether this voter was the leader at the last poll of the state machine. */
    private boolean isLeading;

    /**
     * The applied index at the last poll of the state machine. {@link #previousPolledIndex} holds
     * the index at the poll before that.
     */
    private long lastPolledIndex;

    private volatile long previousPolledIndex;

    private boolean isClosed;

    /**
     * Opens the database and the Raft group, and starts the voter.
     *
     * @param member this node's member of the controller's Raft group
     * @param initialMembers the initial members, as in {@link RaftGroupOptions}
     */
    VoterHost(
            RaftMember member,
            List<RaftMember> initialMembers,
            ControllerOptions options,
            ControllerNode node,
            NodeEnvironment environment,
            RaftGroups groups,
            RaftTimes raftTimes) {
        this.self = options.self();
        this.node = node;
        this.environment = environment;
        leaseExtension = new VoterDirectory(options.directory()).leaseExtension();
        database = ControllerDatabase.open(options.directory());
        executor = environment.executor("controller", TASKS_MAX);
        try {
            machine = new VoterMachine(database, this::pollSoon);
            voter = new Voter(member, options.voters(), this, machine.state(), database.agreed());
            Path raftDirectory = new VoterDirectory(options.directory()).raft();
            if (machine.appliedIndex() > 0 && storedMemberNumber(options, groups).isEmpty()) {
                throw new VoterDamagedException("its Raft log is missing");
            }
            raft =
                    groups.open(
                            new RaftGroupOptions(
                                    RAFT_GROUP, member, initialMembers, raftDirectory, raftTimes),
                            machine);
        } catch (RuntimeException e) {
            executor.close();
            database.close();
            throw e;
        }
        executor.execute(this::tickPeriodically);
    }

    /** Returns the Raft member number stored on this node's disk, or empty if there is none. */
    static OptionalInt storedMemberNumber(ControllerOptions options, RaftGroups groups) {
        return groups.number(RAFT_GROUP, new VoterDirectory(options.directory()).raft());
    }

    /** Returns whether this voter has stopped after an error and must be reopened. */
    boolean hasFailed() {
        return machine.hasFailed();
    }

    SerialExecutor executor() {
        return executor;
    }

    ControllerState state() {
        return machine.state();
    }

    /** Returns why this voter has stopped, or null if it has not. */
    @Nullable RuntimeException failure() {
        return machine.failure();
    }

    /** Returns the applied controller state and the log index of its last command. Thread-safe. */
    Snapshot applied() {
        return machine.applied();
    }

    /** Returns whether this voter has applied no state yet. */
    boolean isEmpty() {
        return machine.state().equals(ControllerState.EMPTY);
    }

    void receive(NodeId from, Message.ToVoter message) {
        executor.execute(() -> {
            if (raft != null && !machine.hasFailed()) {
                voter.receive(from, message);
            }
        });
    }

    /**
     * Notifies the Raft group that a peer has no data, so that an election need not wait for it.
     * Thread-safe.
     */
    void reportEmpty(NodeId peer) {
        raft().reportEmpty(peer);
    }

    /** Returns whether another voter is known to be the leader. Thread-safe. */
    boolean isFollower() {
        NodeId leader = raft().leader();
        return leader != null && !leader.equals(self);
    }

    /**
     * Starts a leadership transfer, and returns true, if this voter leads. Thread-safe; never
     * blocks.
     */
    boolean resign() {
        return machine.isLeading() && executor.execute(this::handOver);
    }

    void disconnected(NodeId peer) {
        executor.execute(() -> voter.disconnected(peer));
    }

    private void tickPeriodically() {
        executor.schedule(
                machine.isLeading() ? VoterOptions.TICK_NS : IDLE_TICK_NS, this::tickPeriodically);
        pollStateMachine();
    }

    /** Queues one poll for any number of changes. If the queue is full, the next tick polls. */
    private void pollSoon() {
        if (!isPollQueued.getAndSet(true)) {
            executor.execute(this::pollStateMachine);
        }
    }

    /** Passes the latest applied state and any change of leadership to the voter. */
    private void pollStateMachine() {
        isPollQueued.set(false);
        if (raft != null && !machine.hasFailed()) {
            // Read the leader flag before the state. A new leader's state then includes everything
            // that was committed before it became the leader.
            isLeading = machine.isLeading();
            previousPolledIndex = lastPolledIndex;
            lastPolledIndex = machine.appliedIndex();
            voter.applied(machine.state());
            voter.tick();
        }
    }

    @Override
    public void send(NodeId to, Message message) {
        node.send(to, message);
    }

    @Override
    public void propose(ControllerCommand command) {
        proposals.propose(command);
    }

    @Override
    public @Nullable NodeId leader() {
        if (isLeading && machine.isLeading()) {
            return self;
        }
        NodeId leader = raft().leader();
        return self.equals(leader) ? null : leader;
    }

    /**
     * Returns the Raft group, which must already be open. Messages that arrive while it is still
     * being opened are dropped before they reach this method.
     */
    private RaftGroup raft() {
        return Objects.requireNonNull(raft);
    }

    @Override
    public void storeAgreements(Map<GroupName, Long> agreed) {
        storeOrFail(() -> database.storeAgreements(agreed));
    }

    @Override
    public void storeLeaseExtension(long extensionNs) {
        storeOrFail(() -> leaseExtension.write(extensionNs));
    }

    @Override
    public long storedLeaseExtensionNs() {
        return leaseExtension.read();
    }

    private void storeOrFail(Runnable write) {
        try {
            write.run();
        } catch (WaystationException e) {
            machine.failed(e);
            throw e;
        }
    }

    @Override
    public Set<NodeId> nodes() {
        return node.nodes();
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public @Nullable RaftMembers members() {
        return raft().members();
    }

    @Override
    public Set<NodeId> upToDate() {
        return raft().replicatedTo(previousPolledIndex);
    }

    @Override
    public void change(RaftMembers members) {
        raft().changeMembers(members);
    }

    @Override
    public void handOver() {
        raft().handOver();
    }

    @Override
    public long wallMs() {
        return environment.clock().wallMs();
    }

    @Override
    public long nowNs() {
        return environment.clock().monotonicNs();
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        executor.close();
        try {
            raft().close();
        } finally {
            closeDatabase();
        }
    }

    /** H2 repeats the error of a failed write, which must not prevent a stop or a reopening. */
    private void closeDatabase() {
        try {
            database.close();
        } catch (WaystationException e) {
            LOG.warn("{}", e.getMessage());
        }
    }
}
