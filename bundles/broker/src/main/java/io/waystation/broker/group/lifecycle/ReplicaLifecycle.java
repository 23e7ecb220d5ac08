package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.health.WatchedLog;
import io.waystation.broker.group.lifecycle.GroupStatus.Role;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Manages the lifecycle of this node's replica of a group: its role, its term and the attached
 * strategy. Strategies can be attached and detached repeatedly; {@link #stop} and a failure are
 * final. Confined to the group's executor, except that role, term, master and in-sync set may be
 * read on any thread.
 */
public final class ReplicaLifecycle {
    private static final long STOP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final GroupSetup setup;
    private final WatchedLog log;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final StrategyEpochs epochs;
    private final StrategyChange change;
    private final ReplicaCallbacks callbacks;
    private final GroupAlarms alarms;

    private volatile Role role = Role.IDLE;
    private volatile Term term = Term.NONE;
    private volatile @Nullable NodeId master;

    /** The attached replica, or null while no strategy is attached. */
    private volatile @Nullable AttachedReplica attached;

    private @Nullable Runnable stopCallback;
    private boolean isBarred;
    private volatile boolean hasReachedController;

    public ReplicaLifecycle(
            GroupSetup setup,
            WatchedLog log,
            NodeEnvironment environment,
            SerialExecutor executor,
            StrategyEpochs epochs,
            StrategyListener listener,
            ReplicaCallbacks callbacks) {
        this.setup = setup;
        this.log = log;
        this.environment = environment;
        this.executor = executor;
        this.epochs = epochs;
        this.change =
                new StrategyChange(
                        setup.node(), epochs, executor, listener, new ChangeParticipant());
        this.callbacks = callbacks;
        this.alarms = new GroupAlarms(setup.group(), environment.clock());
    }

    public GroupAlarms alarms() {
        return alarms;
    }

    WatchedLog log() {
        return log;
    }

    WatchedReplica watch() {
        return new ReplicaWatch(setup.group(), setup.node(), this);
    }

    @Nullable AttachedReplica attached() {
        return attached;
    }

    boolean hasReachedController() {
        return hasReachedController;
    }

    /** Prevents this replica from serving as master from now on, even if its strategy elects it. */
    void barFromMastership() {
        isBarred = true;
        if (role == Role.MASTER) {
            becomeSlave(term, null);
        }
    }

    Role role() {
        return role;
    }

    boolean isMaster() {
        return role == Role.MASTER;
    }

    /**
     * Returns whether the controller has appointed a successor, but this master has not stepped
     * down yet. That takes seconds if its executor waits for a slow disk.
     */
    boolean isSuperseded() {
        AttachedReplica current = attached;
        GroupDecision latest = current == null ? null : current.decisions().latest();
        return isMaster()
                && latest != null
                && latest.master() != null
                && !latest.isMaster(setup.node());
    }

    /** Returns whether this node is master and no strategy change is in progress. */
    public boolean acceptsCommands() {
        return role == Role.MASTER && !change.isInProgress();
    }

    public boolean isStopped() {
        return role == Role.STOPPED;
    }

    /**
     * Returns the term of the mastership that this node holds or follows, or the last known term.
     */
    Term term() {
        return term;
    }

    /** Returns the group's master, or null if it is unknown. */
    @Nullable NodeId master() {
        return master;
    }

    /** Returns the replicas that have every committed entry, as last reported to this replica. */
    Set<NodeId> inSync() {
        AttachedReplica current = attached;
        return current == null ? Set.of() : current.inSync(isMaster());
    }

    /**
     * Returns the log position up to which each follower has confirmed replication. Meaningful only
     * on the master.
     */
    Map<NodeId, Long> followers() {
        return attached == null ? Map.of() : attached.followers();
    }

    /**
     * Opens and starts a replica of the given replication strategy, after detaching the previous
     * strategy. Does nothing if the log's current strategy epoch belongs to a different strategy.
     */
    void attach(ReplicationStrategy next, ReplicaPorts ports) {
        if (!epochs.current().isFirst() && !epochs.current().strategy().equals(next.name())) {
            return;
        }
        detach();
        if (role != Role.IDLE) {
            return;
        }
        StrategyMailbox mailbox =
                new StrategyMailbox(executor, new StrategyEventHandler(), alarms.ofStrategy());
        DecisionTracker decisions =
                new DecisionTracker(
                        ports.mastership(),
                        epochs::localize,
                        () -> executor.execute(this::applyDecision));
        ReplicaContext context =
                new ReplicaContext(
                        setup.group(),
                        setup.node(),
                        setup.members(),
                        environment,
                        executor,
                        log,
                        setup.fsyncs(),
                        ports.with(decisions),
                        mailbox);
        try {
            epochs.truncateVoidFrames();
            AttachedReplica opened = new AttachedReplica(next, context, decisions, mailbox);
            attached = opened;
            role = Role.SLAVE;
            opened.replica().start();
            callbacks.follow(term);
        } catch (RuntimeException e) {
            fail(asFailure(e, "strategy " + next.name() + " failed to start"));
        }
    }

    /** Detaches the strategy, if one is attached. */
    void detach() {
        if (attached != null) {
            leave(
                    Role.IDLE,
                    new Refusal(Reason.NOT_MASTER, "the group has no replication strategy"));
        }
    }

    void receive(NodeId from, ByteBuffer message) {
        if (attached != null) {
            attached.receive(from, message);
        }
    }

    void disconnected(NodeId peer) {
        if (attached != null) {
            attached.disconnected(peer);
        }
    }

    /**
     * Starts or advances a strategy change if the controller's latest decision requires one.
     * Idempotent, and safe to call in any role.
     */
    public void applyDecision() {
        DecisionTracker.DesiredConfig desired =
                attached == null ? null : attached.decisions().desiredConfig();
        if (desired == null) {
            return;
        }
        hasReachedController = true;
        try {
            change.applyDecision(desired);
        } catch (RuntimeException e) {
            fail(asFailure(e, "the change of strategy"));
        }
    }

    /**
     * Returns the group's options in the configuration document, or null until they have arrived.
     */
    public @Nullable Map<String, String> options() {
        AttachedReplica current = attached;
        return current == null ? null : current.decisions().options();
    }

    /** Processes the events that the strategy has queued, if any. */
    public void poll() {
        if (attached != null) {
            attached.poll();
        }
    }

    /**
     * Stops this replica permanently so that its data can be replaced, provided that it still needs
     * a rebuild.
     *
     * @return null on success, or the reason why the data must be kept
     */
    @Nullable String retire() {
        AttachedReplica leaving = attached;
        if (role != Role.SLAVE || leaving == null || !leaving.needsRebuild()) {
            return "this replica can follow again";
        }
        if (inSync().contains(setup.node())) {
            return "the replica is in the in-sync set";
        }
        if (!leaving.quarantineTail(term, callbacks.appliedIndex())) {
            return "the quarantine has no room for this replica's unreplicated messages";
        }
        leave(Role.STOPPED, new Refusal(Reason.STOPPED, "this replica is being rebuilt"));
        return null;
    }

    /**
     * Stops the replica and then runs the callback. A master first waits up to 5 s for its writes
     * in flight.
     */
    public void stop(Runnable whenStopped) {
        stopCallback = whenStopped;
        if (role == Role.MASTER) {
            role = Role.STOPPING;
            callbacks.beginDrain();
            executor.schedule(STOP_TIMEOUT_NS, this::finishStop);
        }
        finishStopIfIdle();
    }

    /** Stops the group on this node after a fatal error. */
    public void fail(WaystationException cause) {
        if (role != Role.STOPPED) {
            leave(Role.STOPPED, new Refusal(Reason.STOPPED, "the group has failed: " + cause));
            callbacks.failed(cause);
            finishStop();
        }
    }

    /**
     * Returns the refusal to report when a command needs the master and this node cannot execute it
     * now.
     */
    public Refusal notMaster() {
        if (role == Role.MASTER && change.isInProgress()) {
            return StrategyChange.refusal();
        }
        return switch (role) {
            case STOPPING, STOPPED -> new Refusal(Reason.STOPPED, "the broker is stopping");
            case IDLE ->
                    new Refusal(Reason.NOT_MASTER, "the group has no replication strategy now");
            default -> new Refusal(Reason.NOT_MASTER, "this broker is not the group's master");
        };
    }

    public static WaystationException asFailure(RuntimeException e, String what) {
        return e instanceof WaystationException known && known.category() == Category.FATAL
                ? known
                : new WaystationException(Category.FATAL, what + ": " + e, e);
    }

    private void finishStopIfIdle() {
        if (stopCallback != null && (role != Role.STOPPING || callbacks.isIdle())) {
            finishStop();
        }
    }

    private void finishStop() {
        Runnable callback = stopCallback;
        if (callback != null) {
            stopCallback = null;
            leave(Role.STOPPED, new Refusal(Reason.STOPPED, "the broker is stopping"));
            callback.run();
        }
    }

    /** Ends the mastership, if any, closes the replica and moves to the given role. */
    private void leave(Role next, Refusal refusal) {
        boolean wasMaster = role == Role.MASTER || role == Role.STOPPING;
        AttachedReplica leaving = attached;
        if (role != Role.STOPPED) {
            role = next;
        }
        attached = null;
        master = null;
        if (wasMaster) {
            callbacks.endMastership(refusal);
        }
        if (leaving != null) {
            leaving.close();
        }
    }

    private void becomeMaster(Term newTerm) {
        AttachedReplica current = attached;
        if (current == null || role == Role.STOPPED || isBarred) {
            return;
        }
        if (role == Role.MASTER) {
            callbacks.endMastership(notMaster());
        }
        current.endRebuild();
        term = newTerm;
        master = setup.node();
        role = Role.MASTER;
        change.reset();
        if (!change.isInProgress()) {
            callbacks.startMastership(current.replica(), newTerm);
        }
        applyDecision();
    }

    private void becomeSlave(Term newTerm, @Nullable NodeId newMaster) {
        if (role == Role.STOPPING) {
            finishStop();
        }
        if (role == Role.MASTER) {
            role = Role.SLAVE;
            callbacks.endMastership(notMaster());
        }
        if (role == Role.SLAVE && attached != null) {
            attached.endRebuild();
            term = newTerm;
            master = newMaster;
            epochs.follow(newTerm);
            callbacks.follow(newTerm);
        }
    }

    /** Gives {@link StrategyChange} access to this lifecycle. */
    private final class ChangeParticipant implements StrategyChange.Participant {
        @Override
        public @Nullable ReplicationStrategy strategy() {
            return attached == null ? null : attached.strategy();
        }

        @Override
        public boolean isMaster() {
            return role == Role.MASTER;
        }

        @Override
        public void endEpoch(ReplicationStrategy next, Completion completion) {
            callbacks.endEpoch(next, completion);
        }

        @Override
        public void requestNextEpoch() {
            AttachedReplica current = attached;
            if (current != null) {
                Set<NodeId> holders = current.holders(epochs.end().index());
                current.decisions().changeStrategy(epochs.nextEpochRequest(term, holders));
            }
        }

        @Override
        public void applyDecision() {
            ReplicaLifecycle.this.applyDecision();
        }

        @Override
        public void leave(Refusal refusal) {
            ReplicaLifecycle.this.leave(Role.IDLE, refusal);
        }

        @Override
        public long appliedIndex() {
            return callbacks.appliedIndex();
        }
    }

    /** Handles the strategy's events on the group's executor. */
    private final class StrategyEventHandler implements StrategyMailbox.Receiver {
        @Override
        public void committed(long index) {
            callbacks.committed(index);
            finishStopIfIdle();
        }

        @Override
        public void master(Term newTerm) {
            becomeMaster(newTerm);
        }

        @Override
        public void slave(Term newTerm, @Nullable NodeId newMaster) {
            becomeSlave(newTerm, newMaster);
        }

        @Override
        public void acknowledged(long position) {
            callbacks.acknowledged(position);
        }

        @Override
        public void inDoubt(String reason) {
            callbacks.failInFlight(new Refusal(Reason.IN_DOUBT, reason));
        }

        @Override
        public void rebuild(NodeId from) {
            if (role == Role.SLAVE
                    && attached != null
                    && attached.beginRebuild(term, callbacks.appliedIndex())) {
                callbacks.rebuild(from);
            }
        }

        @Override
        public void inSync(Set<NodeId> replicas) {
            if (attached != null) {
                attached.inSync(replicas);
            }
        }

        @Override
        public void failed(WaystationException cause) {
            fail(cause);
        }
    }
}
