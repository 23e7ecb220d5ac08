package io.waystation.simulation;

import io.waystation.controller.GroupRecord;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.simulation.env.EventLoop;

import java.util.List;
import java.util.random.RandomGenerator;

/** Copies disks and later puts the copies back, while the other nodes run or are down too. */
final class Rollbacks {
    private static final long MS = 1_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final Misfortune.Repairs repairs;
    private int count;

    Rollbacks(
            EventLoop loop,
            RandomGenerator random,
            SimulatedController controller,
            List<ClusterNode> nodes,
            Misfortune.Repairs repairs) {
        this.loop = loop;
        this.random = random;
        this.controller = controller;
        this.nodes = nodes;
        this.repairs = repairs;
    }

    int count() {
        return count;
    }

    void strike() {
        ClusterNode node = nodes.get(random.nextInt(nodes.size()));
        if (!node.hasDiskCopy()) {
            node.copyDisk();
        } else if (hasCompletePeer(node)) {
            rollBack(node, random.nextBoolean() ? nodes : List.of(node));
        }
    }

    /** The node with the old disk returns first; the others within the recovery wait. */
    private void rollBack(ClusterNode node, List<ClusterNode> crashing) {
        crashing.forEach(each -> repairs.crash(each, random.nextBoolean()));
        node.rollBackDisk();
        count++;
        for (ClusterNode each : crashing) {
            long downMs = each == node ? random.nextInt(300) : 300 + random.nextInt(3000);
            loop.after(1 + downMs * MS, () -> repairs.start(each));
        }
    }

    /** No strategy survives the loss of the last copy. */
    private boolean hasCompletePeer(ClusterNode node) {
        GroupRecord group = controller.state().group(Life.GROUP);
        return group != null
                && nodes.stream()
                        .anyMatch(
                                other ->
                                        other != node
                                                && group.hasAll(other.id())
                                                && other.hasDiskOf(group));
    }
}
