package io.waystation.simulation;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.GroupCommand.AlterInSync;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupRecord;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.network.SimulatedNetwork;
import io.waystation.spi.NodeId;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Injects random faults into a cluster. Any fault can start at any time, so faults overlap. */
final class ClusterFaultInjector {
    private static final long MS = 1_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final SimulatedNetwork network;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final NodeControl nodeControl;
    private final boolean wipes;

    /** The node lifecycle operations that the simulation provides. */
    interface NodeControl {
        void crash(ClusterNode node, boolean isSilent);

        void start(ClusterNode node);

        void stop(ClusterNode node);

        void reattach(ClusterNode node);
    }

    /**
     * Creates the injector.
     *
     * @param wipes whether a crash may also wipe the node's disk
     */
    ClusterFaultInjector(
            EventLoop loop,
            RandomGenerator random,
            SimulatedNetwork network,
            SimulatedController controller,
            List<ClusterNode> nodes,
            NodeControl nodeControl,
            boolean wipes) {
        this.loop = loop;
        this.random = random;
        this.network = network;
        this.controller = controller;
        this.nodes = nodes;
        this.nodeControl = nodeControl;
        this.wipes = wipes;
        controller.dropCommands(this::dependsOnLostDisk);
    }

    void injectFault() {
        ClusterNode node = random.nextInt(3) == 0 ? anyNode() : masterOrAny();
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> crash(node);
            case 3 -> stop(node);
            case 4, 5 -> partition(node.id(), others(node.id()));
            case 6 -> partition(node.id(), controller.voters());
            case 7 -> partitionWithLeader(node);
            case 8 -> delayThenPartition(node.id(), controller.voters());
            case 9 -> freeze(node);
            case 10 -> crashVoter();
            case 11 -> reattach(node);
            default -> node.jumpClock(random.nextInt(10_000) - 5_000);
        }
    }

    /** Simulates a power loss on all replicas and voters of one zone. */
    void crashZone() {
        String zone = random.nextBoolean() ? "east" : "west";
        long outageNs = random.nextLong(5000 * MS);
        boolean isSilent = random.nextBoolean();
        for (ClusterNode node : nodes) {
            if (TwoZones.zone(node.id()).equals(zone)) {
                nodeControl.crash(node, isSilent);
                loop.after(outageNs, () -> nodeControl.start(node));
            }
        }
        for (NodeId voter : controller.voters()) {
            if (TwoZones.zone(voter).equals(zone) && controller.isUp(voter)) {
                controller.crash(voter);
                loop.after(outageNs, () -> startVoter(voter));
            }
        }
    }

    private ClusterNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private ClusterNode masterOrAny() {
        return nodes.stream().filter(ClusterNode::isMaster).findFirst().orElseGet(this::anyNode);
    }

    private List<NodeId> others(NodeId excluded) {
        List<NodeId> all = new ArrayList<>(controller.voters());
        nodes.forEach(node -> all.add(node.id()));
        all.remove(excluded);
        return all;
    }

    private void crash(ClusterNode node) {
        if (!node.isUp()) {
            return;
        }
        nodeControl.crash(node, random.nextInt(3) == 0);
        if (wipes && random.nextInt(3) == 0 && mayLoseDisk(node)) {
            node.wipe();
        }
        loop.after(random.nextLong(3000 * MS), () -> nodeControl.start(node));
    }

    /**
     * Returns whether another in-sync replica has an intact disk, so that wiping this node cannot
     * lose committed data.
     */
    private boolean mayLoseDisk(ClusterNode node) {
        GroupRecord group = controller.state().group(Incarnation.GROUP);
        return group != null
                && nodes.stream()
                        .anyMatch(other ->
                                other != node
                                        && group.hasAllCommitted(other.id())
                                        && other.hasDiskOf(group));
    }

    /**
     * Returns whether a controller command must be dropped because it could leave only replicas
     * with wiped disks in the in-sync set. No replication strategy is required to survive that.
     *
     * <p>Two kinds of delayed command are dropped. One is an in-sync set change from a master whose
     * disk was wiped after it sent the command. The other is a membership change that keeps no
     * in-sync replica with an intact disk.
     */
    private boolean dependsOnLostDisk(ControllerCommand command) {
        GroupRecord group = controller.state().group(Incarnation.GROUP);
        if (command instanceof Configure configure && group != null) {
            return nodes.stream()
                    .filter(node -> configure.members().contains(node.id()))
                    .noneMatch(node -> group.hasAllCommitted(node.id()) && node.hasDiskOf(group));
        }
        return command instanceof AlterInSync alter
                && group != null
                && nodes.stream()
                        .anyMatch(
                                node -> node.id().equals(alter.master()) && !node.hasDiskOf(group));
    }

    private void stop(ClusterNode node) {
        if (node.isUp()) {
            nodeControl.stop(node);
            loop.after(random.nextLong(2000 * MS), () -> nodeControl.start(node));
        }
    }

    /** Temporarily blocks the traffic from a node, to it, or in both directions. */
    private void partition(NodeId node, List<NodeId> from) {
        int direction = random.nextInt(3);
        for (NodeId other : from) {
            if (direction != 0) {
                network.block(node, other);
            }
            if (direction != 1) {
                network.block(other, node);
            }
        }
        loop.after(
                (50 + random.nextInt(4000)) * MS, () -> from.forEach(other -> heal(node, other)));
    }

    /**
     * Partitions the node and the controller leader from all other nodes. The two stay connected to
     * each other.
     */
    private void partitionWithLeader(ClusterNode node) {
        NodeId leader = controller.leader();
        if (leader != null) {
            List<NodeId> rest = others(node.id());
            rest.remove(leader);
            partition(node.id(), rest);
            partition(leader, rest);
        }
    }

    /** Delays the traffic to a node, then blocks the traffic from it. */
    private void delayThenPartition(NodeId node, List<NodeId> from) {
        long delayNs = (50 + random.nextInt(400)) * MS;
        from.forEach(other -> network.slow(other, node, delayNs));
        loop.after(
                (200 + random.nextInt(1000)) * MS,
                () -> from.forEach(other -> network.block(node, other)));
        loop.after(
                (1500 + random.nextInt(2000)) * MS, () -> from.forEach(other -> heal(node, other)));
    }

    private void heal(NodeId node, NodeId other) {
        network.unblock(node, other);
        network.unblock(other, node);
    }

    private void freeze(ClusterNode node) {
        if (node.isUp()) {
            node.freeze((10 + random.nextInt(2000)) * MS, random.nextBoolean());
        }
    }

    private void crashVoter() {
        List<NodeId> voters = controller.voters();
        NodeId voter = voters.get(random.nextInt(voters.size()));
        if (controller.isUp(voter)) {
            controller.crash(voter);
            if (random.nextInt(3) == 0) {
                controller.wipe(voter);
            }
            loop.after(random.nextLong(3000 * MS), () -> startVoter(voter));
        }
    }

    void startVoter(NodeId voter) {
        if (!controller.isUp(voter)) {
            controller.start(voter);
        }
    }

    private void reattach(ClusterNode node) {
        if (node.isUp()) {
            nodeControl.reattach(node);
        }
    }
}
