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

/** Chooses the node to which a fault happens. One thread. */
final class Aim {

    private final LocalCluster cluster;
    private final RandomGenerator random;
    private final Duration limit;

    /**
     * @param limit for masters to be there, and for each hand-over
     */
    Aim(LocalCluster cluster, RandomGenerator random, Duration limit) {
        this.cluster = cluster;
        this.random = random;
        this.limit = limit;
    }

    /**
     * The node for a fault; without a name: all. Nothing when a group had to be handed over first,
     * so that its master is where the fault wants it: beside the leader of the controller, or not.
     */
    Optional<String> at(Fault fault) {
        if (fault == Fault.RESTART_ALL) {
            return Optional.of("");
        }
        ClusterStatus status = cluster.awaitMasters(limit);
        boolean matters = fault == Fault.KILL || fault == Fault.KILL_MASTER || fault == Fault.CUT;
        String leader = matters ? cluster.controllerLeader() : "";
        List<ClusterPlan.Group> groups = cluster.plan().placement();
        ClusterPlan.Group group = groups.get(random.nextInt(groups.size()));
        String master =
                status.master(group.name())
                        .map(ReplicaStatus::node)
                        .orElseThrow(() -> new ClusterException(group.name() + " has no master"));
        String wanted =
                switch (fault) {
                    case KILL, CUT -> group.nodes().contains(leader) ? leader : master;
                    case KILL_MASTER -> master.equals(leader) ? another(group, leader) : master;
                    default -> master;
                };
        if (!wanted.equals(master)) {
            cluster.handOver(group.name(), wanted, limit);
            return Optional.empty();
        }
        return Optional.of(fault == Fault.KILL_SLAVE ? another(group, master) : master);
    }

    private String another(ClusterPlan.Group group, String than) {
        List<String> others = group.nodes().stream().filter(node -> !node.equals(than)).toList();
        if (others.isEmpty()) {
            throw new ClusterException("Group " + group.name() + " has a replica only on " + than);
        }
        return others.get(random.nextInt(others.size()));
    }
}
