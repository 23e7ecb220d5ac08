package io.waystation.broker.group;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.batch.BatchedOffsets;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.Pins;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.health.WatchedLog;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.lifecycle.StrategyEpochs;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.state.Applier;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PendingState;
import io.waystation.broker.group.state.PurgedStore;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

/**
 * Wires what all features of a group build on: the applied state, the replica and the write path.
 */
final class GroupCore {
    final GroupSetup setup;
    final GroupStore store;
    final NodeEnvironment environment;
    final NodeClock clock;
    final SerialExecutor executor;
    final GroupListeners listeners;
    final PendingState pendingState;
    final GroupState state;
    final GroupView view;
    final Overlay overlay;
    final Applier applier;
    final SiteGate site;
    final SiteLevels levels;
    final StrategyEpochs epochs;
    final ReplicaLifecycle lifecycle;
    final ReplicaView replica;
    final DiskGuard disk;
    final BatchedOffsets batchedOffsets = new BatchedOffsets();
    final BatchPipeline pipeline;
    final CommandQueue commands;
    final GroupSettings settings;

    /** What the core needs from the features, which are created after it. */
    interface Features {
        GroupFeature all();

        /** Returns the size of the sends that wait for the executor. */
        long queuedBytes();
    }

    /** Loads the state from the store, which blocks. */
    GroupCore(
            GroupSetup setup,
            GroupStore stored,
            NodeEnvironment environment,
            SerialExecutor executor,
            GroupListeners listeners,
            Features features) {
        this.setup = setup;
        this.environment = environment;
        this.executor = executor;
        this.listeners = listeners;
        clock = environment.clock();
        pendingState = new PendingState(stored);
        state = new GroupState(pendingState);
        state.load(stored.state());
        store = new PurgedStore(stored, state.deletions());
        view = new GroupView(state, store);
        overlay = new Overlay(state, store);

        SiteGatedCallbacks callbacks =
                new SiteGatedCallbacks(this, new ReplicaDriver(this, features::all));
        site = callbacks.gate();
        levels = new SiteLevels(environment, site, state);
        applier = new Applier(store, state, site.state());
        epochs = new StrategyEpochs(store.log(), state, site.fence());
        WatchedLog log = new WatchedLog(setup.group(), store.log(), site.state()::heldIndex, clock);
        lifecycle =
                new ReplicaLifecycle(
                        setup,
                        log,
                        environment,
                        executor,
                        epochs,
                        listeners.strategies(),
                        callbacks);

        disk = new DiskGuard(setup.disk(), store, lifecycle.alarms());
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
        replica = new ReplicaView(lifecycle, epochs, site, store, pipeline, features::queuedBytes);
        settings =
                new GroupSettings(
                        setup,
                        new GroupSettings.Parts(state, store, pipeline, lifecycle::options),
                        commands);
        store.startReclaiming(Pins.prefixes(), Pins.lists());
    }

    /** Returns the alarms that end with this replica's mastership. */
    GroupAlarms.Scope masterAlarms() {
        return lifecycle.alarms().ofMaster();
    }

    private boolean isHandingOver() {
        return replica.isHandingOver();
    }

    private boolean isDiskFull() {
        disk.poll();
        return disk.isFull();
    }
}
