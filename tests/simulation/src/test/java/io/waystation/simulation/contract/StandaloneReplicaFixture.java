package io.waystation.simulation.contract;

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
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaListener;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A fixture that runs the only replica of a group in virtual time, and can restart it on the same
 * log. It also acts as the broker, the disk, and a controller that elects the replica when it
 * joins.
 */
final class StandaloneReplicaFixture extends NoController
        implements ReplicaListener, DiskBehaviour {
    private static final NodeId NODE = new NodeId("a");
    private static final GroupName GROUP = new GroupName("g");
    private static final long TIME_STEP_NS = TimeUnit.SECONDS.toNanos(3);

    /** The events that the replica has reported, in order. */
    final List<String> events = new ArrayList<>();

    final MessageLog log;
    boolean isDiskSlow;
    boolean isDiskFull;

    /** The highest commit index that the replica has reported. */
    long committedIndex;

    private final EventLoop loop = new EventLoop();
    private final SimulatedEnvironment environment =
            new SimulatedEnvironment(loop, new SimulatedClock(loop), new SplittableRandom(1));
    private final Queue<Runnable> pendingFsyncs = new ArrayDeque<>();
    private final BatchBuilder builder = new BatchBuilder(1024);
    private final ReplicationStrategy strategy;
    private @Nullable Replica replica;
    private @Nullable Term term;
    private long version;

    StandaloneReplicaFixture(ReplicationStrategy strategy) {
        this.strategy = strategy;
        log = new SimulatedStores(this, (index, record) -> {}).open(GROUP, Path.of("a")).log();
    }

    /** Starts a new instance of the replica on the existing log. */
    void start() {
        term = null;
        replica =
                strategy.open(
                        new ReplicaContext(
                                GROUP,
                                NODE,
                                List.of(NODE),
                                environment,
                                environment.executor("g", 100),
                                log,
                                true,
                                new ReplicaPorts(
                                        new GroupOptions(
                                                1, GroupOptions.BelowMinimum.REFUSE, 1_000),
                                        (to, message) -> false,
                                        this,
                                        NoController.PORTS.quarantine()),
                                this));
        replica.start();
        advanceTime();
    }

    void close() {
        Objects.requireNonNull(replica).close();
        advanceTime();
    }

    /** Advances virtual time far enough for all pending retries to run. */
    void advanceTime() {
        loop.runUntil(loop.nowNs() + TIME_STEP_NS);
    }

    /** Completes all pending fsyncs and advances virtual time. */
    void force() {
        while (!pendingFsyncs.isEmpty()) {
            pendingFsyncs.remove().run();
        }
        advanceTime();
    }

    /** Proposes an empty record at the end of the log. */
    BatchRecord propose() {
        builder.begin(log.bounds().endPosition(), 1);
        BatchRecord record = builder.finish();
        Objects.requireNonNull(replica).propose(term(), record);
        advanceTime();
        return record;
    }

    /** Returns the term in which the replica is master. Fails if it is not master. */
    Term term() {
        return Objects.requireNonNull(term, "not master");
    }

    // The following methods simulate the disk.

    @Override
    public boolean refusesAppend() {
        return isDiskFull;
    }

    @Override
    public void force(Runnable whenForced) {
        if (isDiskSlow) {
            pendingFsyncs.add(whenForced);
        } else {
            whenForced.run();
        }
    }

    @Override
    public boolean checkpoints() {
        return true;
    }

    @Override
    public boolean isInMemory() {
        return true;
    }

    // The following methods simulate the controller.

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        version++;
        GroupDecision decision =
                new GroupDecision(
                        GROUP,
                        version,
                        end.term().next(),
                        NODE,
                        Set.of(NODE),
                        Map.of(NODE, version));
        loop.after(1, () -> decisions.accept(decision));
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        events.add("asks for " + inSync);
    }

    @Override
    public long leaseUntilNs(Term of) {
        return loop.nowNs() + TIME_STEP_NS;
    }

    @Override
    public void leave() {
        // No cleanup is needed, because the replica joins again when it restarts.
    }

    // The following methods simulate the broker.

    @Override
    public void onCommitted(long index) {
        if (index > committedIndex) {
            committedIndex = index;
            events.add("committed " + index);
        }
    }

    @Override
    public void onAcknowledged(long position) {
        events.add("acknowledged " + position);
    }

    @Override
    public void onDoubt(String reason) {
        events.add("doubt: " + reason);
    }

    @Override
    public void onMaster(Term newTerm) {
        term = newTerm;
        events.add("master");
    }

    @Override
    public void onSlave(Term newTerm, @Nullable NodeId master) {
        term = null;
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
        // The in-sync set is informational only, so the fixture ignores it.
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
