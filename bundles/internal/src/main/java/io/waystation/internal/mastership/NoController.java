package io.waystation.internal.mastership;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.MasterFault;
import io.waystation.spi.mastership.Mastership;
import io.waystation.spi.mastership.NextEra;
import io.waystation.spi.mastership.SelfElectedReplica;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.ReplicaPorts;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stands in for the controller on a standalone node. It never delivers a decision, grants no lease
 * and limits no write.
 */
public class NoController implements MastershipProvider, Mastership {
    public static final NoController INSTANCE = new NoController();

    /** The services of a standalone group, which has no peers either. */
    public static final ReplicaPorts PORTS =
            new ReplicaPorts(
                    GroupOptions.DEFAULT,
                    (to, message) -> false,
                    INSTANCE,
                    (term, tail) -> {
                        throw new WaystationException(
                                Category.ERROR, "A single-replica group cannot follow another log");
                    });

    protected NoController() {}

    @Override
    public Mastership open(
            GroupName group,
            ReplicaIdentity identity,
            Supplier<LogEnd> logEnd,
            Map<String, String> ownOptions) {
        return this;
    }

    @Override
    public void join(LogEnd end, Consumer<GroupDecision> decisions) {}

    @Override
    public void alterInSync(GroupDecision expected, Set<NodeId> inSync) {}

    @Override
    public long leaseUntilNs(Term term) {
        return Long.MIN_VALUE;
    }

    @Override
    public void leave() {}

    @Override
    public void setVerified(boolean isVerified) {}

    @Override
    public void takeOrders(SelfElectedReplica replica) {}

    @Override
    public boolean covers(Term term, long position) {
        return true;
    }

    @Override
    public boolean handOver() {
        return false;
    }

    @Override
    public void handOverTo(NodeId successor) {}

    @Override
    public void resign(List<NodeId> candidates, MasterFault fault) {}

    @Override
    public boolean isSlow(NodeId peer) {
        return false;
    }

    @Override
    public boolean isHandingOver() {
        return false;
    }

    @Override
    public void watchWrites(BooleanSupplier areInFlight) {}

    @Override
    public void drainWrites(Runnable transfer) {
        transfer.run();
    }

    @Override
    public void yieldTo(GroupDecision expected, NodeId successor, LogEnd common) {}

    @Override
    public void changeStrategy(NextEra next) {}

    @Override
    public void serves(Term term) {}

    @Override
    public void succeeded(Term term) {}

    @Override
    public void updateOwnOptions(Map<String, String> changed) {}

    @Override
    public void seeded(Term term) {}

    @Override
    public void cutOff(Term term, long messages) {}

    @Override
    public void reportUnavailable(GroupName group) {}

    @Override
    public void watch(Consumer<Placement> placements) {}
}
