package io.waystation.controller.node;

import io.waystation.internal.mastership.MastershipProvider;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.GroupDecision;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A replica without a log. As master, it adds every registered member to the in-sync set. */
final class TestReplica {
    private static final LogEnd END = new LogEnd(10, Term.of(0, 0, 1), 1000);

    private final NodeId node;
    private final Mastership mastership;
    private volatile LogEnd end = END;
    private volatile @Nullable GroupDecision latest;

    TestReplica(NodeId node, MastershipProvider provider) {
        this.node = node;
        this.mastership =
                provider.open(
                        TestCluster.GROUP,
                        new ReplicaIdentity(node + "-data", "disk", "boot", true, true),
                        () -> end,
                        Map.of("minInSync", "1"));
    }

    void join() {
        mastership.join(END, this::onDecision);
    }

    private void onDecision(GroupDecision decision) {
        latest = decision;
        Set<NodeId> reported = new HashSet<>(decision.members().keySet());
        reported.removeIf(member -> decision.registration(member) == 0);
        if (decision.isMaster(node) && !decision.inSync().equals(reported)) {
            mastership.alterInSync(decision, reported);
        }
    }

    /** Advances this replica's log end beyond that of the other replicas. */
    void advanceLogEnd() {
        end = new LogEnd(END.index() + 1, END.term(), END.position() + 1);
    }

    NodeId node() {
        return node;
    }

    Mastership mastership() {
        return mastership;
    }

    @Nullable GroupDecision latest() {
        return latest;
    }

    boolean isMaster() {
        GroupDecision decision = latest;
        return decision != null && decision.isMaster(node);
    }

    int inSync() {
        GroupDecision decision = latest;
        return decision == null ? 0 : decision.inSync().size();
    }

    boolean holdsLease() {
        GroupDecision decision = latest;
        return decision != null && mastership.leaseUntilNs(decision.term()) != Long.MIN_VALUE;
    }

    @Override
    public String toString() {
        return node + " knows " + latest;
    }
}
