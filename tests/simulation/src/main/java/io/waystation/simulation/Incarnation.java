package io.waystation.simulation;

import io.waystation.broker.group.CommitListener;
import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.GroupListeners;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.lifecycle.RoleListener;
import io.waystation.broker.group.lifecycle.StrategyListener;
import io.waystation.broker.group.metadata.TopicListener;
import io.waystation.broker.group.pending.PendingListener;
import io.waystation.broker.group.pending.TransactionCheck;
import io.waystation.broker.group.pop.PopExpired;
import io.waystation.broker.group.pop.PopListener;
import io.waystation.broker.group.retention.RetentionListener;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.store.GroupStore;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;

/** One run of a broker group's engine on a simulated node, from its start to its crash or stop. */
final class Incarnation
        implements RoleListener,
                StrategyListener,
                CommitListener,
                TopicListener,
                PopListener,
                PendingListener,
                RetentionListener {
    static final GroupName GROUP = new GroupName("group-a");
    static final NodeId NODE = new NodeId("node-1");
    private static final ByteBuffer HOST =
            ByteBuffer.wrap(new byte[] {127, 0, 0, 1, 0, 0, 0x2A, (byte) 0x9F});

    static final String DISCARDED_TRANSACTIONS_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";
    static final int CHECKS_MAX = 3;
    static final long HALF_AGE_MS_MAX = 60_000;

    /**
     * The settings for scheduled and transactional messages. The delays and timeouts are short, so
     * that many deliveries and transaction checks become due in one run.
     */
    private static final GroupSetup.Pending PENDING =
            new GroupSetup.Pending(
                    List.of(1L, 5L, 10L),
                    3_600_000,
                    new GroupSetup.Transactions(50, 100, CHECKS_MAX, HALF_AGE_MS_MAX));

    /**
     * The length of one phase of the simulated producers' availability. Producers are repeatedly
     * reachable for two phases and unreachable for one.
     */
    private static final long PRODUCER_PERIOD_NS = 500_000_000;

    private static final int TASKS_MAX = 400;
    private static final int QUEUES_MAX = 4;

    private final SimulatedEnvironment environment;
    private final GroupStore store;
    private final SerialExecutor executor;
    private final SerialExecutor reader;
    private final Listener listener;
    private final GroupEngine engine;
    private boolean isStopping;
    private boolean isStopped;

    /**
     * Receives the broker group events that the simulation reacts to: becoming master, an expired
     * POP delivery, and a required rebuild.
     */
    interface Listener {
        /** Ignores all events. */
        Listener NONE =
                new Listener() {
                    @Override
                    public void onMaster() {
                        // This no-op listener ignores becoming master.
                    }

                    @Override
                    public void onPopExpired(Incarnation incarnation, PopExpired expired) {
                        // This no-op listener ignores expired POP deliveries.
                    }
                };

        void onMaster();

        void onPopExpired(Incarnation incarnation, PopExpired expired);

        /** Called when this replica must be rebuilt from another replica's data. */
        default void onRebuild(Incarnation incarnation) {
            // A single-replica group is never rebuilt.
        }
    }

    /** Creates the engine of a broker group that has a single replica. */
    Incarnation(SimulatedEnvironment environment, GroupStore store, Listener listener) {
        this(NODE, List.of(NODE), environment, store, listener);
    }

    Incarnation(
            NodeId node,
            List<NodeId> members,
            SimulatedEnvironment environment,
            GroupStore store,
            Listener listener) {
        this.environment = environment;
        this.store = store;
        this.listener = listener;
        this.reader = environment.executor("reader", TASKS_MAX);
        this.executor = environment.executor("group-a", TASKS_MAX);
        GroupSetup setup =
                new GroupSetup(
                        GROUP,
                        node,
                        members,
                        true,
                        "C1",
                        HOST,
                        new GroupSetup.Topics(true, QUEUES_MAX),
                        GroupSetup.Retention.FOREVER,
                        PENDING,
                        () -> DiskUsage.UNLIMITED);
        this.engine =
                new GroupEngine(
                        setup,
                        store,
                        environment,
                        executor,
                        new GroupListeners(this, this, this, this, this, this, this));
    }

    GroupEngine engine() {
        return engine;
    }

    GroupStore store() {
        return store;
    }

    /** Submits a task that may block on disk reads to the reader executor. */
    boolean read(Runnable task) {
        return reader.execute(task);
    }

    /**
     * Attaches a replication strategy to the engine, with no other replicas to communicate with.
     */
    void attach(ReplicationStrategy strategy) {
        attach(strategy, NoController.PORTS);
    }

    void attach(ReplicationStrategy strategy, ReplicaPorts ports) {
        engine.replication().attach(strategy, ports);
    }

    void detach() {
        engine.replication().detach();
    }

    /** Starts a graceful stop of the engine. {@link #isStopped} reports its completion. */
    void stop() {
        isStopping = true;
        engine.stop(() -> isStopped = true);
    }

    boolean isStopping() {
        return isStopping;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Closes the executors and the store after the engine has stopped. */
    void close() {
        reader.close();
        executor.close();
        store.close();
    }

    /**
     * Simulates a crash by cancelling all of the engine's tasks. The caller must crash the store
     * separately.
     */
    void crash() {
        environment.crash();
    }

    @Override
    public void onMaster(Term term) {
        listener.onMaster();
    }

    @Override
    public void onPopExpired(PopExpired expired) {
        listener.onPopExpired(this, expired);
    }

    @Override
    public void onRebuild(NodeId from) {
        listener.onRebuild(this);
    }

    @Override
    public void onNotMaster() {
        // No action is needed. Senders detect the loss of mastership when their commands are
        // refused.
    }

    @Override
    public void onArrival(long queue) {
        Violation.unless(
                store.queue(queue).nextOffset() > 0,
                Rule.READ_IS_COMMITTED,
                "queue %x reported an arrival but is empty",
                queue);
    }

    @Override
    public void onTopics(Collection<TopicSettings> changed, Collection<TopicSettings> deleted) {
        // No action is needed. The simulation verifies all topics once the group is quiescent.
    }

    @Override
    public boolean hasProducer(String producerGroup, String topic) {
        return environment.clock().monotonicNs() / PRODUCER_PERIOD_NS % 3 < 2;
    }

    @Override
    public void onTransactionCheck(TransactionCheck check) {
        // No action is needed. Transaction checks are verified from the log, and the simulated
        // producers commit or roll back at random times.
    }

    @Override
    public void onUnreadable(long position) {
        throw new Violation(
                Rule.GROUP_LIVES, "the pending message at " + position + " cannot be read");
    }

    @Override
    public void onFailure(WaystationException cause) {
        for (Throwable reason = cause; reason != null; reason = reason.getCause()) {
            if (reason instanceof Violation found) {
                throw found;
            }
        }
        Violation failure = new Violation(Rule.GROUP_LIVES, "the group failed: " + cause);
        failure.initCause(cause);
        throw failure;
    }
}
