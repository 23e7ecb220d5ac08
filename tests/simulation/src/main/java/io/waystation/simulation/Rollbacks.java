package io.waystation.simulation;

import io.waystation.controller.GroupRecord;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.simulation.env.EventLoop;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Injects disk rollbacks: it copies a node's disk and later restores that outdated copy. The other
 * nodes may be running or down at that time.
 */
final class Rollbacks {
    private static final long MS = 1_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final ClusterFaultInjector.NodeControl nodeControl;
    private int count;

    Rollbacks(
            EventLoop loop,
            RandomGenerator random,
            SimulatedController controller,
            List<ClusterNode> nodes,
            ClusterFaultInjector.NodeControl nodeControl) {
        this.loop = loop;
        this.random = random;
        this.controller = controller;
        this.nodes = nodes;
        this.nodeControl = nodeControl;
    }

    int count() {
        return count;
    }

    void injectFault() {
        ClusterNode node = nodes.get(random.nextInt(nodes.size()));
        if (!node.hasDiskCopy()) {
            node.copyDisk();
        } else if (hasCompletePeer(node)) {
            rollBack(node, random.nextBoolean() ? nodes : List.of(node));
        }
    }

    /**
     * Crashes the given nodes and restores an outdated copy of one node's disk. That node restarts
     * first. The others restart while the controller is still waiting for them.
     */
    private void rollBack(ClusterNode node, List<ClusterNode> crashing) {
        crashing.forEach(each -> nodeControl.crash(each, random.nextBoolean()));
        node.rollBackDisk();
        count++;
        for (ClusterNode each : crashing) {
            long downMs = each == node ? random.nextInt(300) : 300 + random.nextInt(3000);
            loop.after(1 + downMs * MS, () -> nodeControl.start(each));
        }
    }

    /**
     * Returns whether another in-sync replica has an intact disk. No strategy survives the loss of
     * the last copy.
     */
    private boolean hasCompletePeer(ClusterNode node) {
        GroupRecord group = controller.state().group(Incarnation.GROUP);
        return group != null
                && nodes.stream()
                        .anyMatch(other ->
                                other != node
                                        && group.hasAllCommitted(other.id())
                                        && other.hasDiskOf(group));
    }
}
