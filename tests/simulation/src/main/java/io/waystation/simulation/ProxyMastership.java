package io.waystation.simulation;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.MasterFault;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.SelfElectedReplica;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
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

    @Override
    public void takeOrders(SelfElectedReplica replica) {
        real.takeOrders(replica);
    }

    @Override
    public boolean handOver() {
        return real.handOver();
    }

    @Override
    public void handOverTo(NodeId successor) {
        real.handOverTo(successor);
    }

    @Override
    public void resign(List<NodeId> candidates, MasterFault fault) {
        real.resign(candidates, fault);
    }

    @Override
    public boolean isSlow(NodeId peer) {
        return real.isSlow(peer);
    }

    @Override
    public boolean isHandingOver() {
        return real.isHandingOver();
    }

    @Override
    public void watchWrites(BooleanSupplier areInFlight) {
        real.watchWrites(areInFlight);
    }

    @Override
    public void drainWrites(Runnable transfer) {
        real.drainWrites(transfer);
    }

    @Override
    public void changeStrategy(NextEra next) {
        real.changeStrategy(next);
    }

    @Override
    public void serves(Term term) {
        real.serves(term);
    }

    @Override
    public void succeeded(Term term) {
        real.succeeded(term);
    }

    @Override
    public void updateOwnOptions(Map<String, String> changed) {
        real.updateOwnOptions(changed);
    }

    @Override
    public void seeded(Term term) {
        real.seeded(term);
    }

    @Override
    public void cutOff(Term term, long messages) {
        real.cutOff(term, messages);
    }
}
