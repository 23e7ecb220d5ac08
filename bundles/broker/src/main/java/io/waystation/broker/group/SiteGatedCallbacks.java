package io.waystation.broker.group;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.lifecycle.ReplicaCallbacks;
import io.waystation.broker.group.lifecycle.RoleListener;
import io.waystation.broker.group.site.LocalWriters;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.group.site.SiteState;
import io.waystation.broker.group.state.GroupState;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicationStrategy;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decorates the engine's {@link ReplicaCallbacks}, so that a master writes only while the {@link
 * SiteGate} allows its disaster-recovery site to write. Confined to the group's executor.
 */
final class SiteGatedCallbacks implements ReplicaCallbacks {
    private final ReplicaCallbacks engine;
    private final SiteGate gate;

    /**
     * The parts of the engine that the {@link SiteGate} uses: the group's state, the check for a
     * full disk, the role listener and the failure handler.
     */
    record Parts(
            GroupState state,
            BooleanSupplier isDiskFull,
            RoleListener listener,
            Consumer<WaystationException> failure) {}

    SiteGatedCallbacks(
            ReplicaCallbacks engine,
            Parts parts,
            SiteState state,
            NodeEnvironment environment,
            SerialExecutor executor) {
        this.engine = engine;
        this.gate = new SiteGate(state, environment, executor, new Writers(engine, parts));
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
        engine.acknowledged(position);
    }

    @Override
    public void beginDrain() {
        engine.beginDrain();
    }

    @Override
    public boolean isIdle() {
        return engine.isIdle();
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
        engine.endEpoch(next, completion);
    }

    @Override
    public void failed(WaystationException cause) {
        engine.failed(cause);
    }

    private record Writers(ReplicaCallbacks engine, Parts parts) implements LocalWriters {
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
        public void siteChanged() {
            parts.listener.onSiteChange();
        }

        @Override
        public void fail(WaystationException cause) {
            parts.failure.accept(cause);
        }

        @Override
        public boolean isDiskFull() {
            return parts.isDiskFull.getAsBoolean();
        }

        @Override
        public long lastTimeMs() {
            return parts.state.lastTimeMs();
        }
    }
}
