package io.waystation.broker.group.lifecycle;

import io.waystation.internal.health.FsyncProgress;
import io.waystation.internal.health.WatchedReplica;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.MasterFault;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Exposes a replica to the node's watchdog. Thread-safe. It avoids the group's executor, which a
 * slow disk blocks.
 */
record ReplicaWatch(GroupName group, NodeId node, ReplicaLifecycle lifecycle)
        implements WatchedReplica {
    @Override
    public FsyncProgress fsyncs() {
        return lifecycle.log().fsyncs();
    }

    @Override
    public Set<NodeId> successors() {
        if (!lifecycle.isMaster() || lifecycle.isSuperseded()) {
            return Set.of();
        }
        Set<NodeId> others = new HashSet<>(lifecycle.inSync());
        others.remove(node);
        return others;
    }

    @Override
    public void resign(List<NodeId> candidates, MasterFault fault) {
        decisions().ifPresent(decisions -> decisions.resign(candidates, fault));
    }

    @Override
    public void setSlowPeers(Set<NodeId> peers) {
        decisions().ifPresent(decisions -> decisions.setSlowPeers(peers));
    }

    private Optional<DecisionTracker> decisions() {
        return Optional.ofNullable(lifecycle.attached()).map(AttachedReplica::decisions);
    }
}
