package io.waystation.broker.group;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.deadletter.DeadLetterLog;
import io.waystation.broker.group.deadletter.SkipWriter;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.feature.GroupFeatures;
import io.waystation.broker.group.jms.JmsPorts;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.group.lifecycle.ReplicaControl;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.lifecycle.StrategyBinding;
import io.waystation.broker.group.metadata.LockCommands;
import io.waystation.broker.group.metadata.OffsetCommands;
import io.waystation.broker.group.metadata.RedeliveryLog;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.metadata.TopicCommands;
import io.waystation.broker.group.pending.OpenTransactions;
import io.waystation.broker.group.pending.PendingCommands;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.group.readers.ReaderSync;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.group.retention.RetentionService;
import io.waystation.broker.group.retention.TrimHolds;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.undelete.UndeleteCommands;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

/**
 * Runs one broker group on one node. The engine validates commands against the applied state and
 * the {@link Overlay}, writes their effects to the log through the replica, and applies committed
 * records. Only the group's executor changes state; the public methods are thread-safe.
 *
 * <p>This class joins the {@link GroupCore} and the group's features. Callers should depend on the
 * interface of the feature that they use, not on the engine.
 *
 * <p>The engine owns neither the store nor the executor. Their creator closes them after {@link
 * #stop}.
 */
public final class GroupEngine {
    private final GroupCore core;
    private final MetadataFeatures metadata;
    private final MessageFeatures messages;
    private final TimedFeatures timed;
    private final GroupFeature features;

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
        core = new GroupCore(setup, store, environment, executor, listeners, new LateFeatures());
        metadata = new MetadataFeatures(core);
        messages = new MessageFeatures(core, metadata, this::retentionService);
        timed = new TimedFeatures(core, metadata, messages);
        features = listFeatures();
        new PeriodicTasks(executor, core.lifecycle, core.site, features).start();
    }

    /**
     * Lists the features in the order in which they are always called. The settings precede their
     * users. Sends come next, so that waiting sends get the pipeline capacity that a commit frees.
     * The disk guard precedes retention and pending messages, which use its measurement. Retention
     * precedes pending messages because it starts the clock guard, which transaction checks use.
     */
    private GroupFeature listFeatures() {
        return new GroupFeatures(
                core.settings,
                messages.sends,
                metadata.locks,
                messages.pops,
                core.disk,
                metadata.readers,
                metadata.starts,
                messages.storage,
                timed.retention,
                timed.pending,
                timed.undelete,
                timed.scheduled,
                timed.removals,
                new LimitWatch(metadata.limits, messages.pops, core.masterAlarms()),
                timed.transactions);
    }

    public SendQueue sends() {
        return messages.sendQueue;
    }

    public RemovalLog removals() {
        return timed.removals;
    }

    public TopicCommands topics() {
        return metadata.topics;
    }

    public UndeleteCommands undelete() {
        return timed.undelete;
    }

    public OffsetCommands offsets() {
        return metadata.offsets;
    }

    /**
     * Returns the log of consumer offset resets. A new master uses it to enforce those resets after
     * a failover.
     */
    public ResetLog resets() {
        return metadata.resets;
    }

    public RedeliveryLog redeliveries() {
        return metadata.redeliveries;
    }

    public DeadLetterLog deadLetters() {
        return metadata.deadLetters;
    }

    public SkipWriter skips() {
        return messages.skips;
    }

    public LockCommands locks() {
        return metadata.locks;
    }

    public PopCommands pops() {
        return messages.pops;
    }

    /** Returns the commands for scheduled and half messages. */
    public PendingCommands pending() {
        return timed.pending;
    }

    public ScheduledMessages scheduled() {
        return timed.scheduled;
    }

    public OpenTransactions transactions() {
        return timed.transactions;
    }

    public RetentionControl retention() {
        return new RetentionControl(timed.retention, core.commands);
    }

    /**
     * Returns the registry of trim holds. A feature registers a hold to keep retention from
     * deleting a part of the log that it still needs.
     */
    public TrimHolds trimHolds() {
        return timed.retention.holds();
    }

    public ReaderSync readers() {
        return metadata.readers;
    }

    public StartOffsets starts() {
        return metadata.starts;
    }

    public StorageGuard storage() {
        return messages.storage;
    }

    public JmsPorts jms() {
        return new JmsPorts(
                messages.jmsLog,
                core.setup,
                core.settings::rules,
                core.view,
                core.replica,
                alarms(),
                timed.removals,
                trimHolds(),
                messages.storage,
                retention()::isClockSuspect);
    }

    public StrategyBinding replication() {
        return new StrategyBinding(core.lifecycle, core.executor);
    }

    public ReplicaView replica() {
        return core.replica;
    }

    public MasterQueries master() {
        return new MasterQueries(core.lifecycle, core.commands, core.overlay);
    }

    public ReplicaControl control() {
        return new ReplicaControl(core.lifecycle, core.executor);
    }

    /** Returns the gate that decides whether this disaster-recovery site may write to the group. */
    public SiteGate site() {
        return core.site;
    }

    public GroupAlarms alarms() {
        return core.lifecycle.alarms();
    }

    /** Returns the read-only view of the committed state. */
    public GroupView view() {
        return core.view;
    }

    public GroupSettings settings() {
        return core.settings;
    }

    public GroupSetup setup() {
        return core.setup;
    }

    BatchPipeline pipeline() {
        return core.pipeline;
    }

    /**
     * Stops accepting commands, completes those in flight and closes the replica, then runs the
     * callback on the executor. Commands still in flight after 5 s are refused.
     */
    public void stop(Runnable whenStopped) {
        if (!core.executor.execute(() -> core.lifecycle.stop(whenStopped))) {
            whenStopped.run();
        }
    }

    private RetentionService retentionService() {
        return timed.retention;
    }

    private final class LateFeatures implements GroupCore.Features {
        @Override
        public GroupFeature all() {
            return features;
        }

        @Override
        public long queuedBytes() {
            return messages.sendQueue.queuedBytes();
        }
    }
}
