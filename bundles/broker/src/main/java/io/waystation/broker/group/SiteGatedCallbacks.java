package io.waystation.broker.group;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.lifecycle.ReplicaCallbacks;
import io.waystation.broker.group.lifecycle.ReplicaLifecycle;
import io.waystation.broker.group.site.LocalWriters;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteState;
import io.waystation.broker.group.site.SyncEntry;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

/**
 * Decorates the engine's {@link ReplicaCallbacks}, so that a master writes only while the {@link
 * SiteGate} allows its disaster-recovery site to write. On a synchronous link, it also suppresses
 * early acknowledgements. Confined to the group's executor.
 */
final class SiteGatedCallbacks implements ReplicaCallbacks {
    private final ReplicaCallbacks engine;
    private final GroupCore core;
    private final SiteGate gate;

    /** Creates the gate. The core's write path does not exist yet, because it needs the gate. */
    SiteGatedCallbacks(GroupCore core, ReplicaCallbacks engine) {
        this.core = core;
        this.engine = engine;
        gate =
                new SiteGate(
                        new SiteState(core.store),
                        core.store.log(),
                        core.environment,
                        core.executor,
                        new Writers(engine, core));
    }

    SiteGate gate() {
        return gate;
    }

    @Override
    public void startMastership(Replica master, Term term) {
        gate.begin(master, term);
    }

    @Override
    public void endMastership(Refusal refusal) {
        gate.end();
        engine.endMastership(refusal);
    }

    @Override
    public void committed(long index) {
        gate.enforce();
        engine.committed(index);
        gate.update();
    }

    @Override
    public void acknowledged(long position) {
        gate.enforce();
        if (gate.isSynchronous()) {
            core.pipeline.awaitMirror(position);
        } else {
            engine.acknowledged(position);
        }
    }

    @Override
    public void beginDrain() {
        engine.beginDrain();
    }

    @Override
    public boolean isIdle() {
        // The link cannot confirm records to a broker that is stopping.
        return engine.isIdle() || gate.isAwaitingMirror();
    }

    @Override
    public void follow(Term term) {
        engine.follow(term);
    }

    @Override
    public void failInFlight(Refusal refusal) {
        engine.failInFlight(refusal);
    }

    @Override
    public long appliedIndex() {
        return engine.appliedIndex();
    }

    @Override
    public void rebuild(NodeId from) {
        engine.rebuild(from);
    }

    @Override
    public void endEpoch(ReplicationStrategy next, Completion completion) {
        if (!gate.isSynchronous() || engine.isIdle()) {
            engine.endEpoch(next, completion);
        } else if (gate.isMirrorOverdue()) {
            throw new WaystationException(Category.RETRY, "Records wait for the mirror site");
        } else {
            // The barrier releases all records before it, so they must be confirmed first.
            core.pipeline.completeAfterCommit(new DelayedBarrier(next, completion));
        }
    }

    @Override
    public void failed(WaystationException cause) {
        engine.failed(cause);
    }

    /** Writes the barrier once the writes in flight are confirmed. */
    private final class DelayedBarrier implements Completion {
        private final ReplicationStrategy next;
        private final Completion barrier;

        DelayedBarrier(ReplicationStrategy next, Completion barrier) {
            this.next = next;
            this.barrier = barrier;
        }

        @Override
        public void committed() {
            try {
                endEpoch(next, barrier);
            } catch (WaystationException e) {
                refused(new Refusal(Refusal.Reason.BUSY, String.valueOf(e.getMessage())));
            }
        }

        @Override
        public void refused(Refusal refusal) {
            // The barrier is certainly not in the log, even if the earlier writes are in doubt.
            barrier.refused(new Refusal(Refusal.Reason.BUSY, refusal.text()));
        }
    }

    private record Writers(ReplicaCallbacks engine, GroupCore core) implements LocalWriters {
        @Override
        public void start(Replica replica, Term term) {
            engine.startMastership(replica, term);
        }

        @Override
        public boolean drain() {
            engine.beginDrain();
            return engine.isIdle();
        }

        @Override
        public void stop(String reason) {
            engine.endMastership(new Refusal(Refusal.Reason.NOT_MASTER, reason));
        }

        @Override
        public @Nullable String write(SyncEntry entry) {
            ReplicaLifecycle lifecycle = core.lifecycle;
            BatchPipeline pipeline = core.pipeline;
            if (lifecycle.acceptsCommands()) {
                pipeline.seal();
            }
            // Check again, because a failed proposal can stop the group.
            return lifecycle.acceptsCommands()
                    ? pipeline.proposeAlone(SyncEntry.LENGTH, entry::writeTo)
                    : lifecycle.notMaster().text();
        }

        @Override
        public void failInFlight(String reason) {
            engine.failInFlight(new Refusal(Refusal.Reason.BUSY, reason).inDoubt());
        }

        @Override
        public void awaitMirror(long position) {
            core.pipeline.awaitMirror(position);
        }

        @Override
        public void apply(long index) {
            engine.committed(index);
        }

        @Override
        public boolean isHandingOver() {
            return core.replica.isHandingOver();
        }

        @Override
        public void siteChanged() {
            core.listeners.role().onSiteChange();
        }

        @Override
        public void fail(WaystationException cause) {
            core.lifecycle.fail(cause);
        }

        @Override
        public boolean isDiskFullFor(long bytes) {
            return core.disk.isFullFor(bytes);
        }

        @Override
        public long lastTimeMs() {
            return core.state.lastTimeMs();
        }
    }
}
