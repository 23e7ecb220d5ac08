package io.waystation.simulation;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.replication.ReplicaListener;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** A listener that delegates every call. Subclasses override individual methods to inject bugs. */
class ProxyListener implements ReplicaListener {
    protected final ReplicaListener real;

    ProxyListener(ReplicaListener real) {
        this.real = real;
    }

    @Override
    public void onCommitted(long index) {
        real.onCommitted(index);
    }

    @Override
    public void onAcknowledged(long position) {
        real.onAcknowledged(position);
    }

    @Override
    public void onDoubt(String reason) {
        real.onDoubt(reason);
    }

    @Override
    public void onMaster(Term term) {
        real.onMaster(term);
    }

    @Override
    public void onSlave(Term term, @Nullable NodeId master) {
        real.onSlave(term, master);
    }

    @Override
    public boolean isMastershipKnown() {
        return real.isMastershipKnown();
    }

    @Override
    public void onRebuild(NodeId from) {
        real.onRebuild(from);
    }

    @Override
    public void onInSync(Set<NodeId> inSync) {
        real.onInSync(inSync);
    }

    @Override
    public void onFailure(WaystationException cause) {
        real.onFailure(cause);
    }

    @Override
    public ReplicaAlarms alarms() {
        return real.alarms();
    }
}
