package io.waystation.replication.raft;

import io.waystation.raft.RaftLog;
import io.waystation.raft.RaftLogListener;
import io.waystation.raft.RaftLogOptions;
import io.waystation.raft.RaftLogs;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftTimes;
import io.waystation.replication.raft.Greeting.Kind;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.SerialExecutor.Scheduled;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.ReplicaEra;
import io.waystation.spi.mastership.SelfElectedReplica;
import io.waystation.spi.replication.RecoveryAlarms;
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
 * One life of a replica. The Raft group tells on its threads who leads and what is committed, which
 * is passed on to the broker; a Raft term is a mastership's term. Everything else is for the
 * group's executor.
 */
final class RaftReplica implements Replica, RaftLogListener, SelfElectedReplica {
    /** A replica that lacks what was committed as long ago does not follow closely. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long a drained node waits for another to lead. */
    private static final long STAND_IN_NS = TimeUnit.SECONDS.toNanos(3);

    private final ReplicaContext context;
    private final RaftLogs logs;
    private final ReplicaEra era;
    private final Entrance entrance;
    private final WantedMembers wanted = new WantedMembers();
    private final Leadership leadership;
    private final ZoneGate zones;

    /** Null before it is in the group, and when it is closed. */
    private @Nullable RaftLog log;

    /** Of its member of the group. */
    private int number;

    private @Nullable Scheduled nextTick;
    private long committedAtTick;
    private boolean isClosed;

    /** When there was a leader last. */
    private long ledNs;

    private Set<NodeId> inSync = Set.of();
    private Set<NodeId> missing = Set.of();

    // Written by the Raft group, one call after another:
    private volatile long committed;
    private volatile Term term = Term.NONE;
    private volatile boolean isMaster;
    private volatile long withoutMasterNs;

    /** When there was a master last. */
    private volatile long masteredNs;

    RaftReplica(ReplicaContext context, RaftLogs logs) {
        this.context = context;
        this.logs = logs;
        this.era = ReplicaEra.of(context.log().meta());
        this.entrance = new Entrance(others());
        this.ledNs = context.environment().clock().monotonicNs();
        this.masteredNs = ledNs;
        this.leadership = new Leadership(context.node(), context.environment().clock(), wanted);
        this.zones =
                new ZoneGate(context, index -> log == null ? Set.of() : log.replicatedTo(index));
    }

    /** Nodes that may have a replica, too. */
    private Set<NodeId> others() {
        Set<NodeId> others = new TreeSet<>(context.members());
        others.addAll(wanted.nodes());
        others.remove(context.node());
        return others;
    }

    @Override
    public void start() {
        OptionalInt known = logs.memberNumber(context.log(), era.since());
        if (known.isPresent()) {
            open(known.getAsInt());
        } else if (!era.isFirst()) {
            // The group begins with a log that another strategy has written.
            open(era.isFounder() ? 0 : anotherNumber());
        }
        context.ports().mastership().takeOrders(this);
        tick();
    }

    private int anotherNumber() {
        return context.environment().random().nextInt(1, Integer.MAX_VALUE);
    }

    private void open(int asNumber) {
        number = asNumber;
        log =
                logs.open(
                        new RaftLogOptions(
                                context.group().value(),
                                new RaftMember(context.node(), number),
                                era.isFirst() ? context.members() : era.founders(),
                                era.since(),
                                era.committedIndex(),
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

    /** The Raft group has a channel of its own; this is from replicas that are not in it. */
    @Override
    public void receive(NodeId from, ByteBuffer message) {
        Greeting greeting = Greeting.decode(message);
        if (!greeting.era().equals(era.since())) {
            return;
        }
        if (greeting.kind() == Kind.ASKS) {
            send(from, logs.hasVoted(context.log()) ? Kind.HAS_BEGUN : Kind.IS_NEW);
        } else if (greeting.kind() == Kind.IS_MEMBER) {
            wanted.present(from, greeting.number());
        }
        entrance.hear(from, greeting.kind());
    }

    private void send(NodeId to, Kind kind) {
        Greeting greeting = new Greeting(kind, era.since(), number);
        context.ports().transport().send(to, greeting.encode());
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
            enter();
        } else {
            look(open);
        }
    }

    private void enter() {
        try {
            switch (entrance.way()) {
                case WAIT -> others().forEach(node -> send(node, Kind.ASKS));
                case BEGIN -> open(0);
                case JOIN -> open(anotherNumber());
            }
        } catch (WaystationException e) {
            context.listener().onFailure(e);
        }
    }

    /** On a drained node others stand first; it does when none of them has come to lead. */
    private void standOrWait(RaftLog open) {
        long nowNs = context.environment().clock().monotonicNs();
        NodeId leader = open.leader();
        if (leader != null) {
            ledNs = nowNs;
        }
        if (isMaster || (leader != null && !leader.equals(context.node()))) {
            masteredNs = nowNs;
        }
        open.setElectable(!wanted.isDrained(context.node()) || nowNs - ledNs >= STAND_IN_NS);
    }

    private void look(RaftLog open) {
        standOrWait(open);
        Set<NodeId> now = open.replicatedTo(committedAtTick);
        if (!now.isEmpty()) {
            leadership.act(open, committedAtTick);
        } else {
            leadership.rest();
            if (open.leader() == null) {
                others().forEach(node -> send(node, Kind.IS_MEMBER));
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
        if (!wanted.nodes().isEmpty()) {
            now.retainAll(wanted.nodes());
        }
        if (open.leader() == null) {
            // Nobody has been elected yet.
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

    // --- from the controller

    @Override
    public Set<NodeId> members() {
        return leadership.members();
    }

    @Override
    public void want(GroupWish wish) {
        context.executor().execute(() -> apply(wish));
    }

    private void apply(GroupWish wish) {
        wanted.want(wish.members(), wish.drained());
        if (isClosed) {
            return;
        }
        try {
            zones.configure(wish.options());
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
                .execute(
                        () -> {
                            RaftLog open = log;
                            if (open != null) {
                                leadership.handOver(open, to, committedAtTick);
                            }
                        });
    }

    // --- from the Raft group

    @Override
    public void committed(long index) {
        committed = index;
        zones.committed(index);
    }

    @Override
    public void leaderStarted(long newTerm) {
        term = new Term(newTerm);
        withoutMasterNs = context.environment().clock().monotonicNs() - masteredNs;
        isMaster = true;
        zones.leading(true);
        context.listener().onMaster(term);
    }

    @Override
    public void leaderStopped() {
        isMaster = false;
        context.listener().onSlave(term, null);
        zones.leading(false);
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
