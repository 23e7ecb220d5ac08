package io.waystation.broker.group;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.lifecycle.ReplicaCallbacks;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
import io.waystation.broker.group.lifecycle.StrategyEpochs;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.state.Applier;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicationStrategy;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts and stops a group's components as the replica's role changes, and applies the committed
 * records. Runs on the group's executor.
 */
final class ReplicaDriver implements ReplicaCallbacks {
    private final GroupStore store;
    private final GroupListeners listeners;
    private final Consumer<Runnable> responseRunner;
    private final Supplier<Parts> parts;

    /** The components that are driven. */
    record Parts(
            GroupState state,
            Overlay overlay,
            Applier applier,
            BatchPipeline pipeline,
            ArrivalNotifier arrivals,
            GroupFeature features,
            ReplicaLifecycle lifecycle,
            StrategyEpochs epochs,
            SiteGate site) {}

    /** Creates a driver. The parts are supplied later, because the lifecycle needs the driver. */
    ReplicaDriver(GroupStore store, GroupListeners listeners, Supplier<Parts> parts) {
        this.store = store;
        this.listeners = listeners;
        this.parts = parts;
        responseRunner = listeners.commits()::runResponses;
    }

    @Override
    public void startMastership(Replica master, Term term) {
        parts.get()
                .pipeline
                .start(
                        master,
                        term,
                        store.log().bounds().endPosition(),
                        parts.get().state.lastTimeMs());
        parts.get().features.start();
        listeners.role().onMaster(term);
    }

    @Override
    public void beginDrain() {
        parts.get().pipeline.seal();
    }

    @Override
    public boolean isIdle() {
        return parts.get().pipeline.isIdle();
    }

    @Override
    public void endMastership(Refusal refusal) {
        parts.get().overlay.clear();
        parts.get().pipeline.stop(refusal);
        parts.get().features.stop(refusal);
        parts.get().lifecycle.alarms().ofMaster().clearAll();
        listeners.role().onNotMaster();
    }

    @Override
    public void follow(Term term) {
        listeners.role().onSlave(term);
    }

    @Override
    public void committed(long index) {
        applyCommitted(parts.get(), index);
    }

    @Override
    public void acknowledged(long position) {
        parts.get().pipeline.acknowledged(position, responseRunner);
    }

    @Override
    public void failInFlight(Refusal refusal) {
        parts.get().pipeline.failInFlight(refusal);
        parts.get().features.refuseWaiting(refusal);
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
        parts.get().features.refuseWaiting(parts.get().lifecycle.notMaster());
        parts.get().epochs.writeBarrier(parts.get().pipeline, next);
        parts.get().pipeline.complete(completion);
        parts.get().pipeline.seal();
    }

    @Override
    public void failed(WaystationException cause) {
        listeners.role().onFailure(cause);
    }

    private void applyCommitted(Parts group, long index) {
        try {
            while (!group.lifecycle.isStopped()
                    && !group.epochs.hasEnded()
                    && group.applier.appliedIndex() < index
                    && group.site.held().admit(group.applier.appliedIndex() + 1, index)) {
                BatchRecord record = group.applier.applyNext();
                if (record != null) {
                    applied(group, record);
                }
            }
            group.features.applied();
        } catch (RuntimeException e) {
            group.lifecycle.fail(
                    ReplicaLifecycle.asFailure(e, "a committed frame cannot be applied"));
        }
    }

    private void applied(Parts group, BatchRecord record) {
        group.overlay.applied(record.endPosition());
        // Publish topic changes before completing commands, so that a client that has created a
        // topic finds its route.
        if (!group.state.topicsChanged().isEmpty() || !group.state.topicsDeleted().isEmpty()) {
            listeners.topics().onTopics(group.state.topicsChanged(), group.state.topicsDeleted());
        }
        long[] queues = group.pipeline.applied(record, responseRunner);
        group.arrivals.notifyQueues(record, queues);
    }
}
