package io.waystation.replication.raft;

import io.waystation.internal.mastership.ReplicaEra;
import io.waystation.internal.replication.RecoveryAlarms;
import io.waystation.raft.RaftLog;
import io.waystation.raft.RaftLogListener;
import io.waystation.raft.RaftLogOptions;
import io.waystation.raft.RaftLogs;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.replication.raft.JoinMessage.Kind;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.SerialExecutor.Scheduled;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.SelfElectedReplica;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A replica of the {@code raft} strategy, from the time it is opened until it is closed. The Raft
 * library reports leadership changes and commits on its own threads. This class forwards them to
 * the broker, using the Raft term as the master's term. Everything else runs on the group's
 * executor.
 */
final class RaftReplica implements Replica, RaftLogListener, SelfElectedReplica {
    /**
     * The interval of the replica's periodic task (the tick). A replica counts as in sync if it has
     * everything that was committed one tick ago.
     */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long a drained node waits without a leader before it becomes a candidate. */
    private static final long DRAINED_CANDIDACY_DELAY_NS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicaContext context;
    private final RaftLogs logs;
    private final ReplicaEra strategyEpoch;
    private final JoinProcedure joinProcedure;
    private final DesiredMembers desired = new DesiredMembers();
    private final LeaderTasks leaderTasks;
    private final ZoneGate zones;

    /**
     * This replica's handle on the Raft group, or null before the replica has joined the group and
     * after it is closed.
     */
    private @Nullable RaftLog log;

    /** This replica's member number in the Raft group. */
    private int memberNumber;

    private @Nullable Scheduled nextTick;
    private long committedAtTick;
    private boolean isClosed;

    /** The last time at which a Raft leader was known. */
    private long lastLeaderNs;

    private Set<NodeId> inSync = Set.of();
    private Set<NodeId> missing = Set.of();

    // The next four fields are written by Raft's callbacks, which never run concurrently.
    private volatile long committed;
    private volatile Term term = Term.NONE;
    private volatile boolean isMaster;
    private volatile long withoutMasterNs;

    /** The last time at which this replica or another was known to be the master. */
    private volatile long lastMasterNs;

    RaftReplica(ReplicaContext context, RaftLogs logs) {
        this.context = context;
        this.logs = logs;
        this.strategyEpoch = ReplicaEra.of(context.log().meta());
        this.joinProcedure = new JoinProcedure(others());
        this.lastLeaderNs = context.environment().clock().monotonicNs();
        this.lastMasterNs = lastLeaderNs;
        this.leaderTasks =
                new LeaderTasks(
                        context.node(),
                        context.environment().clock(),
                        desired,
                        this::transferAfterDrain);
        this.zones =
                new ZoneGate(context, index -> log == null ? Set.of() : log.replicatedTo(index));
    }

    /** Returns the other nodes that may have a replica. */
    private Set<NodeId> others() {
        Set<NodeId> others = new TreeSet<>(context.members());
        others.addAll(desired.nodes());
        others.remove(context.node());
        return others;
    }

    @Override
    public void start() {
        OptionalInt known = logs.memberNumber(context.log(), strategyEpoch.since());
        if (known.isPresent()) {
            open(known.getAsInt());
        } else if (!strategyEpoch.isFirst()) {
            // The strategy has changed to raft, so the Raft group starts on a log that another
            // strategy has written.
            open(strategyEpoch.isFounder() ? 0 : newMemberNumber());
        }
        context.ports().mastership().takeOrders(this);
        tick();
    }

    private int newMemberNumber() {
        return context.environment().random().nextInt(1, Integer.MAX_VALUE);
    }

    private void open(int assignedNumber) {
        memberNumber = assignedNumber;
        log =
                logs.open(
                        new RaftLogOptions(
                                context.group().value(),
                                new RaftMember(context.node(), memberNumber),
                                strategyEpoch.isFirst()
                                        ? context.members()
                                        : strategyEpoch.founders(),
                                strategyEpoch.since(),
                                strategyEpoch.committedIndex(),
                                context.log(),
                                RaftTimes.DEFAULT),
                        this);
    }

    @Override
    public void propose(Term inTerm, BatchRecord record) {
        RaftLog open = log;
        if (open == null) {
            throw new WaystationException(Category.RETRY, "The replica is not active");
        }
        zones.checkWritable();
        open.propose(inTerm.value(), record);
    }

    @Override
    public void checkWritable(Term inTerm) {
        zones.checkWritable();
    }

    /** Handles a join message. Raft's own messages use a separate channel. */
    @Override
    public void receive(NodeId from, ByteBuffer message) {
        JoinMessage joinMessage = JoinMessage.decode(message);
        if (!joinMessage.baseTerm().equals(strategyEpoch.since())) {
            return;
        }
        if (joinMessage.kind() == Kind.QUERY) {
            send(from, logs.hasVoted(context.log()) ? Kind.FORMED : Kind.NOT_FORMED);
        } else if (joinMessage.kind() == Kind.ANNOUNCE_MEMBER) {
            desired.onAnnouncement(from, joinMessage.number());
        }
        joinProcedure.onMessage(from, joinMessage.kind());
    }

    private void send(NodeId to, Kind kind) {
        JoinMessage joinMessage = new JoinMessage(kind, strategyEpoch.since(), memberNumber);
        context.ports().transport().send(to, joinMessage.encode());
    }

    @Override
    public Map<NodeId, Long> followers() {
        RaftLog open = log;
        return open == null ? Map.of() : open.followers();
    }

    @Override
    public void close() {
        isClosed = true;
        if (nextTick != null) {
            nextTick.cancel();
        }
        RaftLog open = log;
        if (open != null) {
            log = null;
            open.close();
        }
    }

    private void tick() {
        nextTick = context.executor().schedule(TICK_NS, this::tick);
        RaftLog open = log;
        if (open == null) {
            tryJoin();
        } else {
            poll(open);
        }
    }

    private void tryJoin() {
        try {
            switch (joinProcedure.nextAction()) {
                case WAIT -> others().forEach(node -> send(node, Kind.QUERY));
                case FOUND_GROUP -> open(0);
                case JOIN -> open(newMemberNumber());
            }
        } catch (WaystationException e) {
            context.listener().onFailure(e);
        }
    }

    /**
     * Updates whether this node may become a candidate. A drained node may do so only after the
     * group has had no leader for {@link #DRAINED_CANDIDACY_DELAY_NS}.
     */
    private void updateElectability(RaftLog open) {
        long nowNs = context.environment().clock().monotonicNs();
        NodeId leader = open.leader();
        if (leader != null) {
            lastLeaderNs = nowNs;
        }
        if (isMaster || (leader != null && !leader.equals(context.node()))) {
            lastMasterNs = nowNs;
        }
        open.setElectable(
                !desired.isDrained(context.node())
                        || nowNs - lastLeaderNs >= DRAINED_CANDIDACY_DELAY_NS);
    }

    private void poll(RaftLog open) {
        updateElectability(open);
        Set<NodeId> now = open.replicatedTo(committedAtTick);
        if (!now.isEmpty()) {
            leaderTasks.reconcile(open, committedAtTick);
        } else {
            leaderTasks.reset();
            if (open.leader() == null) {
                others().forEach(node -> send(node, Kind.ANNOUNCE_MEMBER));
            }
        }
        updateAlarms(open);
        zones.tick(committedAtTick);
        committedAtTick = committed;
        if (!now.equals(inSync)) {
            inSync = now;
            context.listener().onInSync(now);
        }
    }

    private void updateAlarms(RaftLog open) {
        Set<NodeId> now = new TreeSet<>(open.missingAtElection());
        if (!desired.nodes().isEmpty()) {
            now.retainAll(desired.nodes());
        }
        if (open.leader() == null) {
            // While there is no leader, keep the existing alarms about replicas that missed an
            // election, but raise no new ones.
            now.retainAll(missing);
        }
        ReplicaAlarms alarms = context.listener().alarms();
        now.stream()
                .filter(node -> !missing.contains(node))
                .forEach(node -> alarms.raise(RecoveryAlarms.electedWithout(node)));
        missing.stream()
                .filter(node -> !now.contains(node))
                .forEach(node -> alarms.clear(RecoveryAlarms.ELECTED_WITHOUT, node.value()));
        missing = now;
    }

    // The methods below are called by the controller.

    @Override
    public Set<NodeId> members() {
        return leaderTasks.members();
    }

    @Override
    public void want(GroupWish desiredState) {
        context.executor().execute(() -> apply(desiredState));
    }

    private void apply(GroupWish desiredState) {
        desired.update(desiredState.members(), desiredState.drained());
        if (isClosed) {
            return;
        }
        try {
            zones.configure(desiredState.options());
        } catch (WaystationException e) {
            context.listener().onFailure(e);
        }
    }

    @Override
    public long withoutMasterNs() {
        return withoutMasterNs;
    }

    @Override
    public void handOver(@Nullable NodeId to) {
        context.executor()
                .execute(() -> {
                    RaftLog open = log;
                    if (open != null) {
                        leaderTasks.handOver(open, to, committedAtTick);
                    }
                });
    }

    private void transferAfterDrain(NodeId successor) {
        if (isMaster) {
            context.ports()
                    .mastership()
                    .drainWrites(() -> context.executor().execute(() -> transfer(successor)));
        } else {
            transfer(successor);
        }
    }

    private void transfer(NodeId successor) {
        RaftLog open = log;
        if (open != null) {
            boolean _ = open.handOver(successor);
        }
    }

    // The methods below are Raft's callbacks.

    @Override
    public void committed(long index) {
        committed = index;
        zones.committed(index);
    }

    @Override
    public void leaderStarted(long newTerm) {
        term = new Term(newTerm);
        withoutMasterNs = context.environment().clock().monotonicNs() - lastMasterNs;
        isMaster = true;
        zones.setLeading(true);
        context.listener().onMaster(term);
    }

    @Override
    public void leaderStopped() {
        isMaster = false;
        context.listener().onSlave(term, null);
        zones.setLeading(false);
    }

    @Override
    public boolean isUpToDate() {
        return context.listener().isMastershipKnown();
    }

    @Override
    public void following(NodeId leader, long newTerm) {
        term = new Term(newTerm);
        context.listener().onSlave(term, leader);
    }

    @Override
    public void rebuildRequired(NodeId leader) {
        context.listener().onRebuild(leader);
    }

    @Override
    public void aheadOfLeader(NodeId leader) {
        context.listener().alarms().raise(RecoveryAlarms.ahead(context.node(), leader));
    }

    @Override
    public void beforeTruncate(long lastIndexKept) {
        context.ports().quarantine().keep(term, context.log().behind(lastIndexKept));
    }

    @Override
    public void failed(WaystationException cause) {
        context.listener().onFailure(cause);
    }
}
