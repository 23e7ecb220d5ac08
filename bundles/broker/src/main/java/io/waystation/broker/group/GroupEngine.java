package io.waystation.broker.group;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.batch.BatchedOffsets;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.lifecycle.AttachedReplica;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.lifecycle.ReplicaControl;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
import io.waystation.broker.group.lifecycle.StrategyEpochs;
import io.waystation.broker.group.metadata.LockWriter;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.group.metadata.TopicWriter;
import io.waystation.broker.group.pending.PendingWriter;
import io.waystation.broker.group.pop.PopReader;
import io.waystation.broker.group.pop.PopService;
import io.waystation.broker.group.produce.MessageEncoder;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.group.retention.RetentionWriter;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteState;
import io.waystation.broker.group.state.Applier;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PendingState;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaPorts;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.store.GroupStore;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs one broker group on one node. The engine validates commands against the applied state and
 * the {@link Overlay}, writes their effects to the log through the replica, and applies committed
 * records. Only the group's executor changes state; the public methods post tasks to it and are
 * thread-safe.
 *
 * <p>The engine owns neither the store nor the executor. Their creator closes them after {@link
 * #stop}.
 */
public final class GroupEngine {
    private final GroupSetup setup;
    private final GroupStore store;
    private final SerialExecutor executor;
    private final GroupListeners listeners;
    private final GroupState state;
    private final StrategyEpochs epochs;
    private final SiteGate site;
    private final GroupView view;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final Applier applier;
    private final ArrivalNotifier arrivals;
    private final TopicWriter topics;
    private final DiskGuard disk;
    private final SendWriter sends;
    private final OffsetWriter offsets;
    private final LockWriter locks;
    private final PopService pops;
    private final RetentionWriter retention;
    private final PendingWriter pending;
    private final ReplicaLifecycle lifecycle;
    private final CommandQueue commands;
    private final ResetLog resets;
    private final Consumer<Runnable> responseRunner;

    /**
     * Creates an engine and loads its state from the store, which blocks.
     *
     * @param executor the group's executor, shared only with the group's replica
     */
    public GroupEngine(
            GroupSetup setup,
            GroupStore store,
            NodeEnvironment environment,
            SerialExecutor executor,
            GroupListeners listeners) {
        this.setup = setup;
        this.store = store;
        this.executor = executor;
        this.listeners = listeners;
        responseRunner = listeners.commits()::runResponses;
        NodeClock clock = environment.clock();
        PendingState pendingState = new PendingState(store);
        state = new GroupState(pendingState);
        state.load(store.state());
        SiteGatedCallbacks callbacks =
                new SiteGatedCallbacks(
                        new LifecycleCallbacks(),
                        new SiteGatedCallbacks.Parts(
                                state, this::isDiskFull, listeners.role(), this::fail),
                        new SiteState(store),
                        environment,
                        executor);
        site = callbacks.gate();
        epochs = new StrategyEpochs(store.log(), state, site.fence());
        lifecycle =
                new ReplicaLifecycle(
                        setup,
                        store.log(),
                        environment,
                        executor,
                        epochs,
                        listeners.strategies(),
                        callbacks);
        view = new GroupView(state, store);
        overlay = new Overlay(state, store);
        disk = new DiskGuard(setup.disk(), store, lifecycle.alarms());
        BatchedOffsets batchedOffsets = new BatchedOffsets();
        pipeline =
                new BatchPipeline(
                        executor,
                        clock,
                        overlay,
                        batchedOffsets,
                        lifecycle::fail,
                        this::isDiskFull,
                        this::isHandingOver);
        commands = new CommandQueue(executor, lifecycle, site, pipeline);
        applier = new Applier(store, state, site.state());
        arrivals = new ArrivalNotifier(this::arrived);
        StateLimits limits = new StateLimits(state, lifecycle.alarms().ofMaster());
        offsets = new OffsetWriter(overlay, pipeline, batchedOffsets, limits, executor, commands);
        resets = new ResetLog(store, pipeline, offsets, environment, commands);
        topics =
                new TopicWriter(
                        setup.topics(),
                        overlay,
                        pipeline,
                        offsets,
                        limits,
                        listeners.topics()::mayCreateTopic);
        sends =
                new SendWriter(
                        overlay,
                        pipeline,
                        topics,
                        new MessageEncoder(setup.storeHost(), setup.cluster()),
                        environment,
                        setup.pending().transactions(),
                        disk);
        locks = new LockWriter(state, overlay, pipeline, clock);
        pops =
                new PopService(
                        state,
                        store,
                        overlay,
                        pipeline,
                        sends,
                        executor,
                        new PopReader.Context(
                                clock,
                                environment.random(),
                                commands,
                                listeners.pops()::onPopExpired));
        retention =
                new RetentionWriter(
                        new RetentionWriter.Parts(
                                state, pendingState, store, pipeline, disk, listeners.retention()),
                        setup,
                        lifecycle,
                        environment);
        pending =
                new PendingWriter(
                        new PendingWriter.Parts(
                                pendingState,
                                overlay,
                                pipeline,
                                sends,
                                topics,
                                listeners.pending()),
                        setup.pending().transactions(),
                        retention.clockGuard(),
                        executor,
                        clock,
                        commands);
        PeriodicTasks.Parts periodic =
                new PeriodicTasks.Parts(site, pops, disk, retention, pending);
        new PeriodicTasks(executor, lifecycle, commands, periodic).start();
    }

    // --- replication strategy

    /**
     * Starts replicating with the given strategy. A previously attached strategy is detached first.
     */
    public void attach(ReplicationStrategy strategy, ReplicaPorts ports) {
        executor.execute(() -> lifecycle.attach(strategy, ports));
    }

    /**
     * Detaches the strategy, for example because its bundle is stopping. Commands are refused until
     * another strategy is attached; committed messages remain readable.
     */
    public void detach() {
        executor.execute(lifecycle::detach);
    }

    /**
     * Returns the name of the strategy that writes the log.
     *
     * @param initial the group's initial strategy from the node's settings, returned if the
     *     strategy has never changed
     */
    public String strategy(String initial) {
        return epochs.current().isFirst() ? initial : epochs.current().strategy();
    }

    /**
     * Delivers a message from this group's replica on another node. The caller must pass a copy of
     * the message, because it is processed asynchronously.
     */
    public void receive(NodeId from, ByteBuffer message) {
        executor.execute(() -> lifecycle.receive(from, message));
    }

    /** Reports that the connection to this group's replica on another node has closed. */
    public void disconnected(NodeId peer) {
        executor.execute(() -> lifecycle.disconnected(peer));
    }

    // --- commands

    /** Stores messages. */
    public void send(SendCommand command) {
        commands.send(command, sends);
    }

    /**
     * Commits a consumer group's offsets in the given queues.
     *
     * @param queues queue identifiers, as returned by {@link TopicSettings#queue}
     * @param toOffsets the offset of the next message to consume in each queue; not negative
     */
    public void updateOffsets(
            String group, long[] queues, long[] toOffsets, Completion completion) {
        commands.post(
                () -> offsets.update(group, queues, toOffsets, completion), completion::refused);
    }

    /**
     * Commits a consumer offset asynchronously. The offset is written in a batch a few milliseconds
     * later, and can be lost if the process or the mastership ends first.
     */
    public void updateOffsetAsync(String group, long queue, long toOffset) {
        offsets.updateAsync(group, queue, toOffset);
    }

    /** Creates or updates a topic. The topic number in the settings is ignored. */
    public void putTopic(TopicSettings settings, Reply<TopicSettings> reply) {
        commands.post(() -> topics.put(settings, reply), reply::refused);
    }

    /** Deletes a topic if it exists. Its messages can no longer be read. */
    public void deleteTopic(String name, Completion completion) {
        commands.post(() -> topics.delete(name, completion), completion::refused);
    }

    /** Creates or updates a consumer group, and creates its retry topic if that is missing. */
    public void putGroup(ConsumerGroupSettings settings, Completion completion) {
        commands.post(() -> topics.put(settings, completion), completion::refused);
    }

    /** Creates a consumer group and its retry topic unless they exist. */
    public void ensureGroup(String name, Completion completion) {
        commands.post(() -> topics.ensureGroup(name, completion), completion::refused);
    }

    /** Deletes a consumer group if it exists. */
    public void deleteGroup(String name, boolean deletesOffsets, Completion completion) {
        commands.post(
                () -> topics.deleteGroup(name, deletesOffsets, completion), completion::refused);
    }

    /**
     * Acquires or renews queue locks for a client of a consumer group. Replies with the requested
     * queues that the client now holds.
     */
    public void lock(String group, String client, long[] queues, Reply<long[]> reply) {
        commands.post(() -> locks.lock(group, client, queues, reply), reply::refused);
    }

    public void unlock(String group, String client, long[] queues, Completion completion) {
        commands.post(() -> locks.unlock(group, client, queues, completion), completion::refused);
    }

    /** Returns the JMS service's access to the log. */
    public JmsLog jmsLog() {
        return new JmsLog(store, pipeline, disk, sends, commands);
    }

    /** Returns the offset resets that survive a failover. */
    public ResetLog resets() {
        return resets;
    }

    /** Returns the commands for POP consumption. */
    public PopService pops() {
        return pops;
    }

    /**
     * Deletes the log before the given position, as far as trim holds and pending messages allow.
     */
    public void trim(long position, Completion completion) {
        commands.post(() -> retention.trim(position, completion), completion::refused);
    }

    /** Runs the retention check now instead of at its next periodic run. */
    public void trimExpired(Completion completion) {
        commands.post(
                () -> {
                    retention.check();
                    pipeline.completeAfterCommit(completion);
                },
                completion::refused);
    }

    /** Returns the commands for scheduled and half messages. */
    public PendingWriter pending() {
        return pending;
    }

    /** Returns the retention commands for operators. */
    public RetentionControl retentionControl() {
        return new RetentionControl(retention, commands);
    }

    /** Returns the holds that limit how far the log is trimmed. */
    public TrimHolds trimHolds() {
        return retention.holds();
    }

    /** Returns the interface for querying and restricting this replica's role in replication. */
    public ReplicaControl control() {
        return new ReplicaControl(lifecycle, executor, commands, overlay);
    }

    /** Returns the gate that decides whether this site may write. */
    public SiteGate site() {
        return site;
    }

    /** Returns the alarms of this replica. */
    public GroupAlarms alarms() {
        return lifecycle.alarms();
    }

    // --- reading

    /** Returns the read-only view of the committed state. The view is thread-safe. */
    public GroupView view() {
        return view;
    }

    /** Returns whether this node is master, at the site that may write. */
    public boolean isMaster() {
        return lifecycle.isMaster() && !site.isStandby();
    }

    /** Returns whether writes wait for a hand-over, so that the successor gets the whole log. */
    public boolean isHandingOver() {
        AttachedReplica attached = lifecycle.attached();
        return attached != null && attached.decisions().isHandingOver();
    }

    public GroupStatus status() {
        return new GroupStatus(
                lifecycle.role(),
                lifecycle.term(),
                lifecycle.master(),
                lifecycle.inSync(),
                store.status().appliedPosition(),
                store.log().bounds().endPosition(),
                pipeline.uncommittedBatches(),
                commands.queuedBytes());
    }

    /**
     * Replies with the log position up to which each follower has confirmed replication. Refused
     * unless this node is master.
     */
    public void followers(Reply<Map<NodeId, Long>> reply) {
        commands.post(() -> reply.done(lifecycle.followers()), reply::refused);
    }

    public GroupSetup setup() {
        return setup;
    }

    /** Returns the effective retention policy. */
    public GroupSetup.Retention retention() {
        return lifecycle.retention();
    }

    // --- shutdown

    /**
     * Stops accepting commands, completes those in flight and closes the replica, then runs the
     * callback on the executor. Commands still in flight after 5 s are refused.
     */
    public void stop(Runnable whenStopped) {
        if (!executor.execute(() -> lifecycle.stop(whenStopped))) {
            whenStopped.run();
        }
    }

    /**
     * Detaches the strategy permanently so that the replica's data can be replaced, provided that
     * the replica still {@linkplain RoleListener#onRebuild needs a rebuild}. The unapplied log tail
     * is quarantined first. Exactly one of the callbacks runs, on the executor. The caller must
     * still call {@link #stop}.
     *
     * @param refused receives the reason why the data must be kept
     */
    public void retire(Runnable whenRetired, Consumer<String> refused) {
        executor.execute(
                () -> {
                    lifecycle.poll();
                    String reason = lifecycle.retire();
                    if (reason == null) {
                        whenRetired.run();
                    } else {
                        refused.accept(reason);
                    }
                });
    }

    // --- on the executor

    private void applyCommitted(long index) {
        try {
            while (!lifecycle.isStopped() && !epochs.hasEnded() && applier.appliedIndex() < index) {
                BatchRecord record = applier.applyNext();
                if (record != null) {
                    applied(record);
                }
            }
            sends.writeHeld();
            pops.scheduleExpiry();
            pending.wakeIfNewEarliest();
        } catch (RuntimeException e) {
            lifecycle.fail(ReplicaLifecycle.asFailure(e, "a committed frame cannot be applied"));
        }
    }

    private void applied(BatchRecord record) {
        overlay.applied(record.endPosition());
        // Publish topic changes before completing commands, so that a client that has created a
        // topic finds its route.
        if (!state.topicsChanged().isEmpty() || !state.topicsDeleted().isEmpty()) {
            listeners.topics().onTopics(state.topicsChanged(), state.topicsDeleted());
        }
        long[] queues = pipeline.applied(record, responseRunner);
        arrivals.notifyQueues(record, queues);
    }

    private void arrived(long queue) {
        listeners.commits().onArrival(queue);
        pops.arrived(queue);
    }

    private void fail(WaystationException cause) {
        lifecycle.fail(cause);
    }

    private boolean isDiskFull() {
        disk.poll();
        return disk.isFull();
    }

    /**
     * Starts, stops and drives the engine's components as the replica's role changes. Runs on the
     * group's executor.
     */
    private final class LifecycleCallbacks implements ReplicaLifecycle.Callbacks {
        @Override
        public void startMastership(Replica master, Term term) {
            pipeline.start(master, term, store.log().bounds().endPosition(), state.lastTimeMs());
            locks.start();
            pops.start();
            retention.start();
            pending.start();
            listeners.role().onMaster(term);
        }

        @Override
        public void beginDrain() {
            pipeline.seal();
        }

        @Override
        public boolean isIdle() {
            return pipeline.isIdle();
        }

        @Override
        public void endMastership(Refusal refusal) {
            overlay.clear();
            pipeline.stop(refusal);
            sends.refuseHeld(refusal);
            pops.stop(refusal);
            pending.stop();
            alarms().ofMaster().clearAll();
            listeners.role().onNotMaster();
        }

        @Override
        public void follow(Term term) {
            listeners.role().onSlave(term);
        }

        @Override
        public void committed(long index) {
            applyCommitted(index);
        }

        @Override
        public void acknowledged(long position) {
            pipeline.acknowledged(position, responseRunner);
        }

        @Override
        public void failInFlight(Refusal refusal) {
            pipeline.failInFlight(refusal);
            sends.refuseHeld(refusal);
        }

        @Override
        public long appliedIndex() {
            return store.appliedIndex();
        }

        @Override
        public void rebuild(NodeId from) {
            listeners.role().onRebuild(from);
        }

        @Override
        public void endEpoch(ReplicationStrategy next, Completion completion) {
            sends.refuseHeld(lifecycle.notMaster());
            epochs.writeBarrier(pipeline, next);
            pipeline.complete(completion);
            pipeline.seal();
        }

        @Override
        public void failed(WaystationException cause) {
            listeners.role().onFailure(cause);
        }
    }
}
