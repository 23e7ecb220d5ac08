package io.waystation.simulation;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;

import java.util.Set;
import java.util.function.Consumer;

/**
 * A {@link Mastership} that delegates every call. Subclasses override the calls that they alter.
 */
class ProxyMastership implements Mastership {
    protected final Mastership real;

    ProxyMastership(Mastership real) {
        this.real = real;
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {
        real.join(end, decisions);
    }

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {
        real.alterInSync(expected, inSync);
    }

    @Override
    public long leaseUntilNs(Term term) {
        return real.leaseUntilNs(term);
    }

    @Override
    public boolean covers(Term term, long position) {
        return real.covers(term, position);
    }

    @Override
    public void setVerified(boolean isVerified) {
        real.setVerified(isVerified);
    }

    @Override
    public void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {
        real.yieldTo(expected, successor, common);
    }

    @Override
    public void leave() {
        real.leave();
    }
}
