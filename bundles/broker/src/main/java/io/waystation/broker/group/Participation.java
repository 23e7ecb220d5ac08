package io.waystation.broker.group;

import io.waystation.broker.group.GroupStatus.Role;
import io.waystation.broker.group.Refusal.Reason;
import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.health.WatchedLog;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * How a node takes part in its group: what it is there, from which term on, and the replica that a
 * strategy has made for it. Strategies come and go; after {@link #stop} or a failure nothing more
 * happens. For the group's executor; what it is may be asked on any thread.
 */
final class Participation {
    private static final long STOP_LIMIT_NS = TimeUnit.SECONDS.toNanos(5);

    private final GroupSetup setup;
    private final WatchedLog log;
    private final NodeEnvironment environment;
    private final SerialExecutor executor;
    private final LogEras eras;
    private final StrategyChange change;
    private final Duties duties;
    private final GroupAlarms alarms;

    private volatile Role role = Role.IDLE;
    private volatile Term term = Term.NONE;
    private volatile @Nullable NodeId master;

    /** Null without a strategy. */
    private volatile @Nullable AttachedReplica attached;

    private @Nullable Runnable stopped;
    private boolean isBarred;
    private volatile boolean hasReachedController;

    /** What the engine does about it; on the executor. */
    interface Duties {
        /** This node is master. */
        void begin(Replica master, Term term);

        /** It takes nothing new: what is open is proposed. */
        void wind();

        /** Whether nothing is under way. */
        boolean isIdle();

        /** It is no longer master: what is under way is refused. */
        void end(Refusal refusal);

        /** It follows a master, or waits for one. */
        void follow(Term term);

        /** Frames up to an index are committed: applies them. */
        void committed(long index);

        void acknowledged(long position);

        void doubt(Refusal refusal);

        /** Up to where state and messages are complete. */
        long appliedIndex();

        /** This replica's data has to be replaced by a copy of another node's. */
        void rebuild(NodeId from);

        /**
         * As master, writes the last record that counts in this era.
         *
         * @throws WaystationException ({@code RETRY}) when it cannot be written now
         */
        void endEra(ReplicationStrategy next, Completion completion);

        /** The group does nothing more on this node. */
        void failed(WaystationException cause);
    }

    Participation(
            GroupSetup setup,
            MessageLog log,
            NodeEnvironment environment,
            SerialExecutor executor,
            LogEras eras,
            GroupEvents events,
            Duties duties) {
        this.setup = setup;
        this.log = new WatchedLog(setup.group(), log);
        this.environment = environment;
        this.executor = executor;
        this.eras = eras;
        this.change = new StrategyChange(setup.node(), eras, executor, events, new Changing());
        this.duties = duties;
        this.alarms = new GroupAlarms(setup.group(), environment.clock());
    }

    GroupAlarms alarms() {
        return alarms;
    }

    WatchedLog log() {
        return log;
    }

    @Nullable AttachedReplica attached() {
        return attached;
    }

    boolean hasReachedController() {
        return hasReachedController;
    }

    /** From now on this replica does not serve as master, even if its strategy elects it. */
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

    /** Whether this node takes commands that only a master takes. */
    boolean takesCommands() {
        return role == Role.MASTER && !change.isUnderWay();
    }

    boolean isStopped() {
        return role == Role.STOPPED;
    }

    /** Of the mastership that this node has or follows, or the last one known. */
    Term term() {
        return term;
    }

    /** The group's master, if it is known. */
    @Nullable NodeId master() {
        return master;
    }

    /** Replicas that have every committed entry, as far as this one has been told. */
    Set<NodeId> inSync() {
        AttachedReplica here = attached;
        return here == null ? Set.of() : here.inSync(isMaster());
    }

    /** As master: up to which position each replica that follows has told to hold the log. */
    Map<NodeId, Long> followers() {
        return attached == null ? Map.of() : attached.followers();
    }

    /**
     * Takes part by a strategy; one that was there before is left first. Does nothing where the log
     * is another one's by now.
     */
    void attach(ReplicationStrategy next, ReplicaPorts ports) {
        if (!eras.now().isFirst() && !eras.now().strategy().equals(next.name())) {
            return;
        }
        detach();
        if (role != Role.IDLE) {
            return;
        }
        StrategyMailbox mailbox =
                new StrategyMailbox(executor, new FromStrategy(), alarms.ofStrategy());
        DecisionWatch decisions =
                new DecisionWatch(
                        ports.mastership(), eras::localize, () -> executor.execute(this::obey));
        ReplicaContext context =
                new ReplicaContext(
                        setup.group(),
                        setup.node(),
                        setup.members(),
                        environment,
                        executor,
                        log,
                        setup.forcesToDevice(),
                        ports.with(decisions),
                        mailbox);
        try {
            eras.cutVoid();
            AttachedReplica opened = new AttachedReplica(next, context, decisions, mailbox);
            attached = opened;
            role = Role.SLAVE;
            opened.replica().start();
            duties.follow(term);
        } catch (RuntimeException e) {
            fail(asFailure(e, "strategy " + next.name() + " failed to start"));
        }
    }

    /** Leaves the strategy, if there is one. */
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
            attached.replica().disconnected(peer);
        }
    }

    /** Does what the controller wants of the group's strategy; harmless at any time. */
    void obey() {
        DecisionWatch.Orders orders = attached == null ? null : attached.decisions().orders();
        if (orders == null) {
            return;
        }
        hasReachedController = true;
        try {
            change.obey(orders);
        } catch (RuntimeException e) {
            fail(asFailure(e, "the change of strategy"));
        }
    }

    /** By which messages go, as the settings of the node and the configuration document say. */
    GroupSetup.Retention retention() {
        AttachedReplica here = attached;
        Map<String, String> document = here == null ? null : here.decisions().options();
        return document == null ? setup.retention().forSpace() : setup.retention().with(document);
    }

    /** Takes what the strategy has told. */
    void look() {
        if (attached != null) {
            attached.look();
        }
    }

    /**
     * Ends this life for another one with other data, if that is still wanted.
     *
     * @return why not; null when it is over
     */
    @Nullable String retire() {
        AttachedReplica leaving = attached;
        if (role != Role.SLAVE || leaving == null || !leaving.hasToBeRebuilt()) {
            return "this replica can follow again";
        }
        if (inSync().contains(setup.node())) {
            return "the replica is in the in-sync set";
        }
        if (!leaving.keepTail(term, duties.appliedIndex())) {
            return "the quarantine has no room for this replica's unreplicated messages";
        }
        leave(Role.STOPPED, new Refusal(Reason.STOPPED, "this replica is being rebuilt"));
        return null;
    }

    /** Ends it, in 5 s at most, and calls back. */
    void stop(Runnable whenStopped) {
        stopped = whenStopped;
        if (role == Role.MASTER) {
            role = Role.STOPPING;
            duties.wind();
            executor.schedule(STOP_LIMIT_NS, this::finishStop);
        }
        finishStopIfIdle();
    }

    /** Something broke: the group stops on this node. */
    void fail(WaystationException cause) {
        if (role != Role.STOPPED) {
            leave(Role.STOPPED, new Refusal(Reason.STOPPED, "the group has failed: " + cause));
            duties.failed(cause);
            finishStop();
        }
    }

    /** Why commands are refused that only a master takes. */
    Refusal notMaster() {
        if (role == Role.MASTER && change.isUnderWay()) {
            return StrategyChange.refusal();
        }
        return switch (role) {
            case STOPPING, STOPPED -> new Refusal(Reason.STOPPED, "the broker is stopping");
            case IDLE ->
                    new Refusal(Reason.NOT_MASTER, "the group has no replication strategy now");
            default -> new Refusal(Reason.NOT_MASTER, "this broker is not the group's master");
        };
    }

    static WaystationException asFailure(RuntimeException e, String what) {
        return e instanceof WaystationException ours && ours.category() == Category.FATAL
                ? ours
                : new WaystationException(Category.FATAL, what + ": " + e, e);
    }

    private void finishStopIfIdle() {
        if (stopped != null && (role != Role.STOPPING || duties.isIdle())) {
            finishStop();
        }
    }

    private void finishStop() {
        Runnable callback = stopped;
        if (callback != null) {
            stopped = null;
            leave(Role.STOPPED, new Refusal(Reason.STOPPED, "the broker is stopping"));
            callback.run();
        }
    }

    /** Ends mastership, if there was one, and the replica's life. */
    private void leave(Role next, Refusal refusal) {
        boolean wasMaster = role == Role.MASTER || role == Role.STOPPING;
        AttachedReplica leaving = attached;
        if (role != Role.STOPPED) {
            role = next;
        }
        attached = null;
        master = null;
        if (wasMaster) {
            duties.end(refusal);
        }
        if (leaving != null) {
            leaving.close();
        }
    }

    private void becomeMaster(Term newTerm) {
        AttachedReplica ruling = attached;
        if (ruling == null || role == Role.STOPPED || isBarred) {
            return;
        }
        if (role == Role.MASTER) {
            duties.end(notMaster());
        }
        ruling.endRebuild();
        term = newTerm;
        master = setup.node();
        role = Role.MASTER;
        change.reset();
        if (!change.isUnderWay()) {
            duties.begin(ruling.replica(), newTerm);
        }
        obey();
    }

    private void becomeSlave(Term newTerm, @Nullable NodeId newMaster) {
        if (role == Role.STOPPING) {
            finishStop();
        }
        if (role == Role.MASTER) {
            role = Role.SLAVE;
            duties.end(notMaster());
        }
        if (role == Role.SLAVE && attached != null) {
            attached.endRebuild();
            term = newTerm;
            master = newMaster;
            eras.follow(newTerm);
            duties.follow(newTerm);
        }
    }

    /** For a change of strategy. */
    private final class Changing implements StrategyChange.Participant {
        @Override
        public @Nullable ReplicationStrategy strategy() {
            return attached == null ? null : attached.strategy();
        }

        @Override
        public boolean isMaster() {
            return role == Role.MASTER;
        }

        @Override
        public void endEra(ReplicationStrategy next, Completion completion) {
            duties.endEra(next, completion);
        }

        @Override
        public void askForNextEra() {
            AttachedReplica ruling = attached;
            if (ruling != null) {
                Set<NodeId> holders = ruling.holders(eras.end().index());
                ruling.decisions().changeStrategy(eras.next(term, holders));
            }
        }

        @Override
        public void obey() {
            Participation.this.obey();
        }

        @Override
        public void leave(Refusal refusal) {
            Participation.this.leave(Role.IDLE, refusal);
        }

        @Override
        public long appliedIndex() {
            return duties.appliedIndex();
        }
    }

    /** What the strategy tells, on the executor. */
    private final class FromStrategy implements StrategyMailbox.Receiver {
        @Override
        public void committed(long index) {
            duties.committed(index);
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
            duties.acknowledged(position);
        }

        @Override
        public void doubt(String why) {
            duties.doubt(new Refusal(Reason.IN_DOUBT, why));
        }

        @Override
        public void rebuild(NodeId from) {
            if (role == Role.SLAVE
                    && attached != null
                    && attached.beginRebuild(term, duties.appliedIndex())) {
                duties.rebuild(from);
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
