package io.waystation.broker.group;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.batch.BatchedOffsets;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.deadletter.DeadLetterLog;
import io.waystation.broker.group.deadletter.SkipWriter;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.feature.GroupFeatures;
import io.waystation.broker.group.format.Pins;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.health.WatchedLog;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.jms.JmsPorts;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.group.lifecycle.ReplicaControl;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.lifecycle.StrategyBinding;
import io.waystation.broker.group.lifecycle.StrategyEpochs;
import io.waystation.broker.group.metadata.DeletionLog;
import io.waystation.broker.group.metadata.LockCommands;
import io.waystation.broker.group.metadata.LockWriter;
import io.waystation.broker.group.metadata.Newcomers;
import io.waystation.broker.group.metadata.OffsetCommands;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.metadata.RedeliveryLog;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.group.metadata.TopicCommands;
import io.waystation.broker.group.metadata.TopicWriter;
import io.waystation.broker.group.pending.OpenTransactions;
import io.waystation.broker.group.pending.PendingCommands;
import io.waystation.broker.group.pending.PendingWriter;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.group.pop.PopReader;
import io.waystation.broker.group.pop.PopService;
import io.waystation.broker.group.produce.MessageEncoder;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.broker.group.readers.ReaderSync;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.group.retention.RetentionService;
import io.waystation.broker.group.retention.TrimHold;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteState;
import io.waystation.broker.group.state.Applier;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PendingState;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.storage.TopicMeter;
import io.waystation.broker.group.undelete.DeletionHold;
import io.waystation.broker.group.undelete.UndeleteCommands;
import io.waystation.broker.group.undelete.UndeleteService;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import java.util.EnumSet;

/**
 * Runs one broker group on one node. The engine validates commands against the applied state and
 * the {@link Overlay}, writes their effects to the log through the replica, and applies committed
 * records. Only the group's executor changes state; the public methods are thread-safe.
 *
 * <p>This class wires the group's features together. Callers should depend on the interface of the
 * feature that they use, not on the engine.
 *
 * <p>The engine owns neither the store nor the executor. Their creator closes them after {@link
 * #stop}.
 */
public final class GroupEngine {
    private final GroupSetup setup;
    private final SerialExecutor executor;
    private final GroupListeners listeners;
    private final SiteGate site;
    private final GroupView view;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final TopicWriter topics;
    private final DiskGuard disk;
    private final StorageGuard storage;
    private final GroupSettings settings;
    private final SendQueue sendQueue;
    private final OffsetWriter offsets;
    private final LockWriter locks;
    private final PopService pops;
    private final RetentionService retention;
    private final PendingWriter pending;
    private final UndeleteService undelete;
    private final ScheduledMessages scheduled;
    private final OpenTransactions transactions;
    private final RemovalLog removals;
    private final ReaderSync readers;
    private final StartOffsets starts;
    private final ReplicaLifecycle lifecycle;
    private final CommandQueue commands;
    private final ResetLog resets;
    private final RedeliveryLog redeliveries;
    private final DeadLetterLog deadLetters;
    private final SkipWriter skips;
    private final JmsLog jmsLog;
    private final ReplicaView replica;
    private final GroupFeature features;
    private final ReplicaDriver.Parts driven;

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
        this.executor = executor;
        this.listeners = listeners;
        NodeClock clock = environment.clock();
        PendingState pendingState = new PendingState(store);
        GroupState state = new GroupState(pendingState);
        state.load(store.state());
        SiteGatedCallbacks callbacks =
                new SiteGatedCallbacks(
                        new ReplicaDriver(store, listeners, this::drivenParts),
                        new SiteGatedCallbacks.Parts(
                                state,
                                store.log(),
                                new EngineWritePath(),
                                this::isDiskFullFor,
                                listeners.role(),
                                this::fail),
                        new SiteState(store),
                        environment,
                        executor);
        site = callbacks.gate();
        StrategyEpochs epochs = new StrategyEpochs(store.log(), state, site.fence());
        lifecycle =
                new ReplicaLifecycle(
                        setup,
                        new WatchedLog(
                                setup.group(),
                                store.log(),
                                site.state()::heldIndex,
                                environment.clock()),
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
        SiteLevels levels = new SiteLevels(environment, site, state);
        settings =
                new GroupSettings(
                        setup,
                        new GroupSettings.Parts(state, store, pipeline, lifecycle::options),
                        commands);
        Applier applier = new Applier(store, state, site.state());
        store.startReclaiming(Pins.prefixes(), Pins.lists());
        ArrivalNotifier arrivals = new ArrivalNotifier(this::arrived);
        StateLimits limits = new StateLimits(state, lifecycle.alarms().ofMaster());
        offsets =
                new OffsetWriter(
                        overlay,
                        pipeline,
                        batchedOffsets,
                        limits,
                        new Newcomers(clock),
                        executor,
                        commands);
        readers =
                new ReaderSync(
                        setup.group(),
                        new ReaderSync.Parts(state, view, offsets, pipeline, alarms()),
                        clock,
                        commands);
        starts = new StartOffsets(view, offsets, readers, commands);
        resets = new ResetLog(store, pipeline, offsets, commands);
        redeliveries = new RedeliveryLog(store, pipeline, commands);
        DeletionLog deletions = new DeletionLog(view, overlay, pipeline, clock);
        topics =
                new TopicWriter(
                        overlay,
                        pipeline,
                        offsets,
                        limits,
                        deletions,
                        new TopicWriter.Context(
                                () -> settings.rules().topics(),
                                listeners.topics()::mayCreateTopic,
                                clock::wallMs,
                                commands));
        TopicMeter meter =
                new TopicMeter(
                        state, store, pendingState.bytes(), this::retentionService, executor);
        storage =
                new StorageGuard(
                        setup.group(),
                        new StorageGuard.Parts(
                                meter, disk, settings::rules, lifecycle.alarms().ofMaster()),
                        executor,
                        clock);
        SendWriter sends =
                new SendWriter(
                        overlay,
                        pipeline,
                        topics,
                        new MessageEncoder(setup.storeHost(), setup.cluster()),
                        environment,
                        () -> settings.rules().pending().transactions(),
                        disk,
                        storage);
        sendQueue = new SendQueue(executor, commands, sends);
        jmsLog = new JmsLog(store, pipeline, disk, sends, commands, levels::isAtLevel7);
        replica = new ReplicaView(lifecycle, epochs, site, store, pipeline, sendQueue::queuedBytes);
        locks = new LockWriter(state, overlay, pipeline, clock, commands);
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
                                starts,
                                listeners.pops()::onPopExpired,
                                levels::isAtLevel7));
        deadLetters = new DeadLetterLog(store, overlay, pipeline, offsets, commands);
        skips =
                new SkipWriter(
                        new SkipWriter.Parts(state.pops(), pops, overlay, offsets, resets, sends),
                        commands);
        removals =
                new RemovalLog(
                        store,
                        pipeline,
                        () -> retentionService().clockGuard().trustedWallMs(),
                        commands);
        retention =
                new RetentionService(
                        new RetentionService.Parts(
                                state,
                                view,
                                pendingState,
                                store,
                                pipeline,
                                removals,
                                disk,
                                meter::currentBytes,
                                listeners.topics()::broadcastTopics,
                                listeners.retention()),
                        setup,
                        settings,
                        lifecycle.alarms(),
                        environment,
                        commands);
        pending =
                new PendingWriter(
                        new PendingWriter.Parts(
                                pendingState,
                                overlay,
                                pipeline,
                                sends,
                                topics,
                                removals,
                                listeners.pending()),
                        () -> settings.rules().pending().transactions(),
                        retention.clockGuard(),
                        executor,
                        clock,
                        commands);
        transactions =
                new OpenTransactions(
                        pendingState,
                        pending,
                        () -> settings.rules().pending().transactions(),
                        clock,
                        new OpenTransactions.Parts(
                                view,
                                overlay,
                                sendQueue,
                                deadLetters,
                                alarms().ofMaster(),
                                commands));
        undelete =
                new UndeleteService(
                        new UndeleteService.Parts(
                                view,
                                overlay,
                                pipeline,
                                deletions,
                                topics,
                                sends,
                                resets,
                                pops,
                                listeners.topics(),
                                retention::recordRest),
                        clock,
                        retention.clockGuard(),
                        commands);
        retention
                .holds()
                .put(
                        "deleted topics and consumer groups",
                        new DeletionHold(view, settings::retention),
                        EnumSet.of(TrimHold.Step.EXPIRE, TrimHold.Step.TRIM));
        scheduled =
                new ScheduledMessages(
                        new ScheduledMessages.Parts(
                                pendingState,
                                view,
                                overlay,
                                pipeline,
                                removals,
                                retention::discarded),
                        executor,
                        commands);
        // The features are always called in this order. The settings precede their users.
        // Sends come next, so that waiting sends get
        // the pipeline capacity that a commit frees. The disk guard precedes retention and pending
        // messages, which use its measurement. Retention precedes pending messages because it
        // starts the clock guard, which transaction checks use.
        features =
                new GroupFeatures(
                        settings,
                        sends,
                        locks,
                        pops,
                        disk,
                        readers,
                        starts,
                        storage,
                        retention,
                        pending,
                        undelete,
                        scheduled,
                        removals,
                        new LimitWatch(limits, pops, alarms().ofMaster()),
                        transactions);
        driven =
                new ReplicaDriver.Parts(
                        state, overlay, applier, pipeline, arrivals, features, lifecycle, epochs,
                        site);
        new PeriodicTasks(executor, lifecycle, site, features).start();
    }

    public SendQueue sends() {
        return sendQueue;
    }

    public RemovalLog removals() {
        return removals;
    }

    public TopicCommands topics() {
        return topics;
    }

    public UndeleteCommands undelete() {
        return undelete;
    }

    public OffsetCommands offsets() {
        return offsets;
    }

    /**
     * Returns the log of consumer offset resets. A new master uses it to enforce those resets after
     * a failover.
     */
    public ResetLog resets() {
        return resets;
    }

    public RedeliveryLog redeliveries() {
        return redeliveries;
    }

    public DeadLetterLog deadLetters() {
        return deadLetters;
    }

    public SkipWriter skips() {
        return skips;
    }

    public LockCommands locks() {
        return locks;
    }

    public PopCommands pops() {
        return pops;
    }

    /** Returns the commands for scheduled and half messages. */
    public PendingCommands pending() {
        return pending;
    }

    public ScheduledMessages scheduled() {
        return scheduled;
    }

    public OpenTransactions transactions() {
        return transactions;
    }

    public RetentionControl retention() {
        return new RetentionControl(retention, commands);
    }

    /**
     * Returns the registry of trim holds. A feature registers a hold to keep retention from
     * deleting a part of the log that it still needs.
     */
    public TrimHolds trimHolds() {
        return retention.holds();
    }

    public ReaderSync readers() {
        return readers;
    }

    public StartOffsets starts() {
        return starts;
    }

    public StorageGuard storage() {
        return storage;
    }

    public JmsPorts jms() {
        return new JmsPorts(
                jmsLog,
                setup,
                settings::rules,
                view,
                replica,
                alarms(),
                removals,
                trimHolds(),
                storage,
                retention()::isClockSuspect);
    }

    public StrategyBinding replication() {
        return new StrategyBinding(lifecycle, executor);
    }

    public ReplicaView replica() {
        return replica;
    }

    public MasterQueries master() {
        return new MasterQueries(lifecycle, commands, overlay);
    }

    public ReplicaControl control() {
        return new ReplicaControl(lifecycle, executor);
    }

    /** Returns the gate that decides whether this disaster-recovery site may write to the group. */
    public SiteGate site() {
        return site;
    }

    public GroupAlarms alarms() {
        return lifecycle.alarms();
    }

    /** Returns the read-only view of the committed state. */
    public GroupView view() {
        return view;
    }

    public GroupSettings settings() {
        return settings;
    }

    public GroupSetup setup() {
        return setup;
    }

    BatchPipeline pipeline() {
        return pipeline;
    }

    /**
     * Stops accepting commands, completes those in flight and closes the replica, then runs the
     * callback on the executor. Commands still in flight after 5 s are refused.
     */
    public void stop(Runnable whenStopped) {
        if (!executor.execute(() -> lifecycle.stop(whenStopped))) {
            whenStopped.run();
        }
    }

    // The methods below run on the group's executor.

    private ReplicaDriver.Parts drivenParts() {
        return driven;
    }

    private void arrived(long queue) {
        listeners.commits().onArrival(queue);
        features.arrived(queue);
    }

    private RetentionService retentionService() {
        return retention;
    }

    private void fail(WaystationException cause) {
        lifecycle.fail(cause);
    }

    private boolean isHandingOver() {
        return replica.isHandingOver();
    }

    private boolean isDiskFullFor(long bytes) {
        return disk.isFullFor(bytes);
    }

    private boolean isDiskFull() {
        disk.poll();
        return disk.isFull();
    }

    private final class EngineWritePath implements SiteGatedCallbacks.WritePath {
        @Override
        public BatchPipeline pipeline() {
            return pipeline;
        }

        @Override
        public ReplicaLifecycle lifecycle() {
            return lifecycle;
        }

        @Override
        public boolean isHandingOver() {
            return replica.isHandingOver();
        }
    }
}
