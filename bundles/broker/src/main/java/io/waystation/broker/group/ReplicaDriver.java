package io.waystation.broker.group;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.lifecycle.ReplicaCallbacks;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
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
    private final GroupCore core;
    private final GroupListeners listeners;
    private final Supplier<GroupFeature> features;
    private final Consumer<Runnable> responseRunner;
    private final ArrivalNotifier arrivals = new ArrivalNotifier(this::arrived);

    /** Creates a driver. The core is not complete yet, because its lifecycle needs the driver. */
    ReplicaDriver(GroupCore core, Supplier<GroupFeature> features) {
        this.core = core;
        this.features = features;
        listeners = core.listeners;
        responseRunner = listeners.commits()::runResponses;
    }

    @Override
    public void startMastership(Replica master, Term term) {
        core.pipeline.start(
                master, term, core.store.log().bounds().endPosition(), core.state.lastTimeMs());
        features.get().start();
        listeners.role().onMaster(term);
    }

    @Override
    public void beginDrain() {
        core.pipeline.seal();
    }

    @Override
    public boolean isIdle() {
        return core.pipeline.isIdle();
    }

    @Override
    public void endMastership(Refusal refusal) {
        core.overlay.clear();
        core.pipeline.stop(refusal);
        features.get().stop(refusal);
        core.masterAlarms().clearAll();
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
        core.pipeline.acknowledged(position, responseRunner);
    }

    @Override
    public void failInFlight(Refusal refusal) {
        core.pipeline.failInFlight(refusal);
        features.get().refuseWaiting(refusal);
    }

    @Override
    public long appliedIndex() {
        return core.store.appliedIndex();
    }

    @Override
    public void rebuild(NodeId from) {
        listeners.role().onRebuild(from);
    }

    @Override
    public void endEpoch(ReplicationStrategy next, Completion completion) {
        features.get().refuseWaiting(core.lifecycle.notMaster());
        core.epochs.writeBarrier(core.pipeline, next);
        core.pipeline.complete(completion);
        core.pipeline.seal();
    }

    @Override
    public void failed(WaystationException cause) {
        listeners.role().onFailure(cause);
    }

    private void applyCommitted(long index) {
        try {
            while (!core.lifecycle.isStopped()
                    && !core.epochs.hasEnded()
                    && core.applier.appliedIndex() < index
                    && core.site.held().admit(core.applier.appliedIndex() + 1, index)) {
                BatchRecord record = core.applier.applyNext();
                if (record != null) {
                    applied(record);
                }
            }
            features.get().applied();
        } catch (RuntimeException e) {
            core.lifecycle.fail(
                    ReplicaLifecycle.asFailure(e, "a committed frame cannot be applied"));
        }
    }

    private void applied(BatchRecord record) {
        core.overlay.applied(record.endPosition());
        // Publish topic changes before completing commands, so that a client that has created a
        // topic finds its route.
        if (!core.state.topicsChanged().isEmpty() || !core.state.topicsDeleted().isEmpty()) {
            listeners.topics().onTopics(core.state.topicsChanged(), core.state.topicsDeleted());
        }
        long[] queues = core.pipeline.applied(record, responseRunner);
        arrivals.notifyQueues(record, queues);
    }

    private void arrived(long queue) {
        listeners.commits().onArrival(queue);
        features.get().arrived(queue);
    }
}
