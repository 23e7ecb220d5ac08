package io.waystation.replication.masterslave;

import io.waystation.internal.mastership.NoController;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedClock;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.store.DiskBehaviour;
import io.waystation.simulation.store.SimulatedStores;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.Quarantine;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Runs one replica, named "a", of a three-member broker group. The test plays the roles of the
 * controller, the other replicas and the broker.
 */
final class ReplicaFixture extends NoController implements ReplicaListener {
    static final GroupName GROUP = new GroupName("g");
    static final NodeId A = new NodeId("a");
    static final NodeId B = new NodeId("b");
    static final NodeId C = new NodeId("c");
    static final Term TERM_1 = Term.of(0, 0, 1);
    static final Term TERM_2 = Term.of(0, 0, 2);
    static final Term TERM_3 = Term.of(0, 0, 3);
    private static final long MS = 1_000_000;

    /**
     * The calls that the replica made to the broker, the controller and the quarantine (the storage
     * for truncated log tails), in order.
     */
    final List<String> events = new ArrayList<>();

    final List<Message> sent = new ArrayList<>();
    final Set<NodeId> unreachable = new HashSet<>();
    final Set<NodeId> slow = new HashSet<>();
    final MessageLog log;
    final Replica replica;
    final SimulatedEnvironment environment;
    boolean hasRoomInQuarantine = true;
    boolean holdsLease = true;
    Reach positionLimit = Reach.ANY;
    private final EventLoop loop = new EventLoop();

    private final SimulatedClock clock = new SimulatedClock(loop);
    private final BatchBuilder builder = new BatchBuilder(1024);
    private Consumer<GroupDecision> decisions = decision -> {};
    private long version;

    /**
     * Starts a replica whose log contains only no-op frames.
     *
     * @param terms the term of each initial frame
     */
    ReplicaFixture(ReplicationStrategy strategy, GroupOptions options, Term... terms) {
        SimulatedStores stores =
                new SimulatedStores(DiskBehaviour.IMMEDIATE, (index, record) -> {});
        log = stores.open(GROUP, Path.of("a")).log();
        for (Term term : terms) {
            log.append(List.of(frame(log.bounds().lastIndex() + 1, term)), () -> {});
        }
        environment = new SimulatedEnvironment(loop, clock, new SplittableRandom(1));
        replica =
                strategy.open(
                        new ReplicaContext(
                                GROUP,
                                A,
                                List.of(A, B, C),
                                environment,
                                environment.executor("g", 100),
                                log,
                                true,
                                new ReplicaPorts(
                                        options, this::send, this, new RecordingQuarantine()),
                                this));
        replica.start();
        advanceMs(1);
        events.clear();
    }

    static LogFrame frame(long index, Term term) {
        return new LogFrame(index, term, FrameKind.NO_OP, ByteBuffer.allocate(0));
    }

    /** Lets time pass while the replica's process does not run. */
    void pauseMs(long ms) {
        environment.freezeUntil(loop.nowNs() + ms * MS);
        advanceMs(ms);
    }

    void advanceMs(long ms) {
        loop.runUntil(loop.nowNs() + ms * MS);
    }

    void decide(Term term, NodeId master, Set<NodeId> inSync) {
        decide(term, master, inSync, Map.of());
    }

    void decide(Term term, NodeId master, Set<NodeId> inSync, Map<String, String> options) {
        version++;
        decisions.accept(
                new GroupDecision(
                        GROUP,
                        version,
                        term,
                        master,
                        inSync,
                        Map.of(A, 1L, B, 2L, C, 3L),
                        options,
                        Era.FIRST,
                        positionLimit));
        advanceMs(1);
    }

    void receive(NodeId from, Message message) {
        replica.receive(from, message.encode());
        advanceMs(1);
    }

    void propose(Term term) {
        builder.begin(log.bounds().endPosition(), 1);
        replica.propose(term, builder.finish());
        advanceMs(1);
    }

    /** Returns the session id of the last message that the replica sent. */
    long session() {
        return sent.getLast().session();
    }

    /** Simulates a slave that connects to this master and acknowledges the master's entire log. */
    void follow(NodeId slave, Term term) {
        long session = slave.hashCode();
        long last = log.bounds().lastIndex();
        receive(slave, new Message.Hello(term, session, slave.equals(B) ? 2 : 3, 0, Term.NONE));
        receive(slave, new Message.Follow(term, session, 0, 0));
        receive(slave, new Message.Ack(term, session, last));
    }

    void acknowledge(NodeId slave, Term term) {
        receive(slave, new Message.Ack(term, slave.hashCode(), log.bounds().lastIndex()));
    }

    List<String> drainEvents() {
        List<String> drained = List.copyOf(events);
        events.clear();
        return drained;
    }

    private boolean send(NodeId to, ByteBuffer message) {
        if (unreachable.contains(to)) {
            return false;
        }
        sent.add(Message.decode(message));
        return true;
    }

    private final class RecordingQuarantine implements Quarantine {
        @Override
        public void keep(Term term, Iterable<LogFrame> tail) {
            if (!hasRoomInQuarantine) {
                throw new WaystationException(Category.RETRY, "no room");
            }
            tail.forEach(frame -> events.add("kept " + frame.index() + " of " + frame.term()));
        }

        @Override
        public void keepUnacknowledged(Term term, Iterable<LogFrame> tail) {
            keep(term, tail);
            events.add("never acknowledged");
        }
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> to) {
        decisions = to;
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        events.add("asks for " + inSync);
    }

    @Override
    public boolean isSlow(NodeId peer) {
        return slow.contains(peer);
    }

    @Override
    public long leaseUntilNs(Term term) {
        return holdsLease ? clock.monotonicNs() + MS : Long.MIN_VALUE;
    }

    @Override
    public void leave() {
        events.add("leaves");
    }

    @Override
    public void onCommitted(long index) {
        events.add("committed " + index);
    }

    @Override
    public void onAcknowledged(long position) {
        events.add("acknowledged " + position);
    }

    @Override
    public void onDoubt(String reason) {
        events.add("doubt");
    }

    @Override
    public void onMaster(Term term) {
        events.add("master " + term);
    }

    @Override
    public void onSlave(Term term, @Nullable NodeId master) {
        events.add("slave of " + master);
    }

    @Override
    public boolean isMastershipKnown() {
        return true;
    }

    @Override
    public void onRebuild(NodeId from) {
        events.add("to be rebuilt from " + from);
    }

    @Override
    public void onInSync(Set<NodeId> inSync) {
        events.add("in sync " + inSync);
    }

    @Override
    public void onFailure(WaystationException cause) {
        events.add("failed: " + cause.getMessage());
    }

    @Override
    public ReplicaAlarms alarms() {
        return ReplicaAlarms.NONE;
    }
}
