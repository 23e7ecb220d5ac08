package io.waystation.replication.masterslave;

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
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Replica a of a group of three; the test is the controller, the other replicas and the broker. */
final class ReplicaFixture implements Mastership, ReplicaListener {
    static final GroupName GROUP = new GroupName("g");
    static final NodeId A = new NodeId("a");
    static final NodeId B = new NodeId("b");
    static final NodeId C = new NodeId("c");
    static final Term TERM_1 = Term.of(0, 0, 1);
    static final Term TERM_2 = Term.of(0, 0, 2);
    static final Term TERM_3 = Term.of(0, 0, 3);
    private static final long MS = 1_000_000;

    /** What the replica said to the broker, the controller and in quarantine. */
    final List<String> told = new ArrayList<>();

    final List<Message> sent = new ArrayList<>();
    final MessageLog log;
    final Replica replica;
    boolean hasRoomInQuarantine = true;
    boolean holdsLease = true;
    Reach reach = Reach.ANY;
    private final EventLoop loop = new EventLoop();
    private final SimulatedClock clock = new SimulatedClock(loop);
    private final BatchBuilder builder = new BatchBuilder(1024);
    private Consumer<GroupDecision> decisions = decision -> {};
    private long version;

    /**
     * @param terms of the frames in its log, none of which is a record
     */
    ReplicaFixture(ReplicationStrategy strategy, GroupOptions options, Term... terms) {
        SimulatedStores stores =
                new SimulatedStores(DiskBehaviour.IMMEDIATE, (index, record) -> {});
        log = stores.open(GROUP, Path.of("a")).log();
        for (Term term : terms) {
            log.append(List.of(frame(log.bounds().lastIndex() + 1, term)), () -> {});
        }
        SimulatedEnvironment environment =
                new SimulatedEnvironment(loop, clock, new SplittableRandom(1));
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
                                new ReplicaPorts(options, this::send, this, new Tails()),
                                this));
        replica.start();
        pass(1);
        told.clear();
    }

    static LogFrame frame(long index, Term term) {
        return new LogFrame(index, term, FrameKind.NO_OP, ByteBuffer.allocate(0));
    }

    void pass(long ms) {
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
                        reach));
        pass(1);
    }

    void receive(NodeId from, Message message) {
        replica.receive(from, message.encode());
        pass(1);
    }

    void propose(Term term) {
        builder.begin(log.bounds().endPosition(), 1);
        replica.propose(term, builder.finish());
        pass(1);
    }

    /** The session of what was sent last. */
    long session() {
        return sent.getLast().session();
    }

    /** A slave follows this master from the end of its log on. */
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

    List<String> takeTold() {
        List<String> taken = List.copyOf(told);
        told.clear();
        return taken;
    }

    private boolean send(NodeId to, ByteBuffer message) {
        sent.add(Message.decode(message));
        return true;
    }

    private final class Tails implements Quarantine {
        @Override
        public void keep(Term term, Iterable<LogFrame> tail) {
            if (!hasRoomInQuarantine) {
                throw new WaystationException(Category.RETRY, "no room");
            }
            tail.forEach(frame -> told.add("kept " + frame.index() + " of " + frame.term()));
        }

        @Override
        public void keepUnacknowledged(Term term, Iterable<LogFrame> tail) {
            keep(term, tail);
            told.add("never acknowledged");
        }
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> to) {
        decisions = to;
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        told.add("asks for " + inSync);
    }

    @Override
    public long leaseUntilNs(Term term) {
        return holdsLease ? clock.monotonicNs() + MS : Long.MIN_VALUE;
    }

    @Override
    public void leave() {
        told.add("leaves");
    }

    @Override
    public void onCommitted(long index) {
        told.add("committed " + index);
    }

    @Override
    public void onAcknowledged(long position) {
        told.add("acknowledged " + position);
    }

    @Override
    public void onDoubt(String why) {
        told.add("doubt");
    }

    @Override
    public void onMaster(Term term) {
        told.add("master " + term);
    }

    @Override
    public void onSlave(Term term, @Nullable NodeId master) {
        told.add("slave of " + master);
    }

    @Override
    public boolean isMastershipKnown() {
        return true;
    }

    @Override
    public void onRebuild(NodeId from) {
        told.add("to be rebuilt from " + from);
    }

    @Override
    public void onInSync(Set<NodeId> inSync) {
        told.add("in sync " + inSync);
    }

    @Override
    public void onFailure(WaystationException cause) {
        told.add("failed: " + cause.getMessage());
    }
}
