package io.waystation.simulation;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ControllerView;
import io.waystation.controller.admin.LossEstimate;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.simulation.env.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Simulates outages that leave only out-of-sync replicas, and operators who elect one of those
 * replicas after viewing the loss estimate.
 */
final class UncleanElections {
    private static final long MS = 1_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final List<ClusterNode> nodes;
    private final ClusterFaultInjector.NodeControl nodeControl;
    private final LossCheck losses;

    UncleanElections(
            EventLoop loop,
            RandomGenerator random,
            List<ClusterNode> nodes,
            ClusterFaultInjector.NodeControl nodeControl,
            LossCheck losses) {
        this.loop = loop;
        this.random = random;
        this.nodes = nodes;
        this.nodeControl = nodeControl;
        this.losses = losses;
    }

    /**
     * Schedules an outage in which one replica misses writes and then restarts while all the others
     * are down.
     */
    void scheduleOutage() {
        ClusterNode lagging = nodes.get(random.nextInt(nodes.size()));
        loop.after(random.nextInt(800) * MS, () -> startOutage(lagging));
    }

    private void startOutage(ClusterNode lagging) {
        nodeControl.crash(lagging, false);
        loop.after(
                (300 + random.nextInt(900)) * MS,
                () -> {
                    for (ClusterNode other : nodes) {
                        if (other != lagging) {
                            nodeControl.crash(other, random.nextBoolean());
                            loop.after(
                                    (2000 + random.nextInt(3000)) * MS,
                                    () -> nodeControl.start(other));
                        }
                    }
                    nodeControl.start(lagging);
                });
    }

    /**
     * Simulates an operator who asks the given node whether an unclean election is needed, and
     * forces one if it is.
     */
    void electIfNeeded(ClusterNode operatorNode) {
        if (operatorNode.isUp()) {
            var _ =
                    operatorNode
                            .admin()
                            .quorumView()
                            .whenComplete((view, failure) -> consider(operatorNode, view));
        }
    }

    private void consider(ClusterNode operatorNode, @Nullable ControllerView view) {
        GroupRecord group = view == null ? null : view.state().group(Incarnation.GROUP);
        if (view == null
                || group == null
                || view.replicas().stream()
                        .anyMatch(replica -> group.hasAllCommitted(replica.node()))) {
            return;
        }
        view.replicas().stream()
                .max(Comparator.comparing(ReplicaView::end))
                .ifPresent(candidate -> elect(operatorNode, view, group, candidate));
    }

    private void elect(
            ClusterNode operatorNode,
            ControllerView view,
            GroupRecord group,
            ReplicaView candidate) {
        nodes.stream()
                .filter(node ->
                        node.id().equals(candidate.node()) && node.isUp() && operatorNode.isUp())
                .forEach(node -> {
                    long committed = node.store().status().appliedPosition();
                    losses.recordEstimate(
                            group.version(),
                            node.id(),
                            LossEstimate.of(group, view.lastReports(), candidate, committed));
                    var _ =
                            operatorNode
                                    .admin()
                                    .electUnclean(Incarnation.GROUP, group.version(), node.id());
                });
    }
}
