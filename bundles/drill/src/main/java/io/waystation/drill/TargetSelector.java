package io.waystation.drill;

import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.ClusterStatus;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.ReplicaStatus;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Selects the node into which a fault is injected. Not thread-safe. */
final class TargetSelector {

    private final LocalCluster cluster;
    private final RandomGenerator random;
    private final Duration timeout;

    /**
     * Creates a selector for a running cluster.
     *
     * @param timeout how long to wait for all broker groups to have a master, and for each transfer
     *     of a master role
     */
    TargetSelector(LocalCluster cluster, RandomGenerator random, Duration timeout) {
        this.cluster = cluster;
        this.random = random;
        this.timeout = timeout;
    }

    /**
     * Returns the target node of a fault, or an empty string if the fault affects all nodes.
     *
     * <p>Some faults require a master that is also the controller leader, and others require one
     * that is not. If the chosen group's master does not qualify, this method moves the master role
     * to another node and returns an empty {@code Optional}. The caller must then try again.
     */
    Optional<String> select(Fault fault) {
        if (fault == Fault.RESTART_ALL) {
            return Optional.of("");
        }
        ClusterStatus status = cluster.awaitMasters(timeout);
        boolean dependsOnLeader =
                fault == Fault.KILL || fault == Fault.KILL_MASTER || fault == Fault.CUT;
        String leader = dependsOnLeader ? cluster.controllerLeader() : "";
        List<ClusterPlan.Group> groups = cluster.plan().placement();
        ClusterPlan.Group group = groups.get(random.nextInt(groups.size()));
        String master =
                status.master(group.name())
                        .map(ReplicaStatus::node)
                        .orElseThrow(() -> new ClusterException(group.name() + " has no master"));
        String desiredMaster =
                switch (fault) {
                    case KILL, CUT -> group.nodes().contains(leader) ? leader : master;
                    case KILL_MASTER ->
                            master.equals(leader) ? otherReplica(group, leader) : master;
                    default -> master;
                };
        if (!desiredMaster.equals(master)) {
            cluster.handOver(group.name(), desiredMaster, timeout);
            return Optional.empty();
        }
        return Optional.of(fault == Fault.KILL_SLAVE ? otherReplica(group, master) : master);
    }

    private String otherReplica(ClusterPlan.Group group, String excluded) {
        List<String> others =
                group.nodes().stream().filter(node -> !node.equals(excluded)).toList();
        if (others.isEmpty()) {
            throw new ClusterException(
                    "Group " + group.name() + " has a replica only on " + excluded);
        }
        return others.get(random.nextInt(others.size()));
    }
}
