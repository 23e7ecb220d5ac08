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

/** What happens to a cluster by chance: each thing at any time, also while others last. */
final class Misfortune {
    private static final long MS = 1_000_000;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final SimulatedNetwork network;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final Repairs repairs;
    private final boolean wipes;

    /** What the simulation does about nodes. */
    interface Repairs {
        void crash(ClusterNode node, boolean isSilent);

        void start(ClusterNode node);

        void stop(ClusterNode node);

        void reattach(ClusterNode node);
    }

    /**
     * @param wipes whether disks are lost, too
     */
    Misfortune(
            EventLoop loop,
            RandomGenerator random,
            SimulatedNetwork network,
            SimulatedController controller,
            List<ClusterNode> nodes,
            Repairs repairs,
            boolean wipes) {
        this.loop = loop;
        this.random = random;
        this.network = network;
        this.controller = controller;
        this.nodes = nodes;
        this.repairs = repairs;
        this.wipes = wipes;
        controller.lose(this::isOfLostDisk);
    }

    void strike() {
        ClusterNode node = random.nextInt(3) == 0 ? anyNode() : masterOrAny();
        switch (random.nextInt(13)) {
            case 0, 1, 2 -> crash(node);
            case 3 -> stop(node);
            case 4, 5 -> cutOff(node.id(), others(node.id()));
            case 6 -> cutOff(node.id(), controller.voters());
            case 7 -> cutOffWithLeader(node);
            case 8 -> slowThenCutOff(node.id(), controller.voters());
            case 9 -> freeze(node);
            case 10 -> crashVoter();
            case 11 -> reattach(node);
            default -> node.jump(random.nextInt(10_000) - 5_000);
        }
    }

    /** The replicas and the voter of one room lose power together. */
    void crashZone() {
        String zone = random.nextBoolean() ? "east" : "west";
        long outageNs = random.nextLong(5000 * MS);
        boolean isSilent = random.nextBoolean();
        for (ClusterNode node : nodes) {
            if (TwoRooms.zone(node.id()).equals(zone)) {
                repairs.crash(node, isSilent);
                loop.after(outageNs, () -> repairs.start(node));
            }
        }
        for (NodeId voter : controller.voters()) {
            if (TwoRooms.zone(voter).equals(zone) && controller.isUp(voter)) {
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

    private List<NodeId> others(NodeId than) {
        List<NodeId> all = new ArrayList<>(controller.voters());
        nodes.forEach(node -> all.add(node.id()));
        all.remove(than);
        return all;
    }

    private void crash(ClusterNode node) {
        if (!node.isUp()) {
            return;
        }
        repairs.crash(node, random.nextInt(3) == 0);
        if (wipes && random.nextInt(3) == 0 && mayLoseDisk(node)) {
            node.wipe();
        }
        loop.after(random.nextLong(3000 * MS), () -> repairs.start(node));
    }

    /** Not all copies of what is committed are ever lost: another whole one is there. */
    private boolean mayLoseDisk(ClusterNode node) {
        GroupRecord group = controller.state().group(Life.GROUP);
        return group != null
                && nodes.stream()
                        .anyMatch(
                                other ->
                                        other != node
                                                && group.hasAll(other.id())
                                                && other.hasDiskOf(group));
    }

    /**
     * What a master asked for is lost with its disk, and nobody is taken from the group who alone
     * has a disk. Otherwise the set could shrink late to that disk and others that are gone, too:
     * to survive the loss of the whole set no strategy promises.
     */
    private boolean isOfLostDisk(ControllerCommand command) {
        GroupRecord group = controller.state().group(Life.GROUP);
        if (command instanceof Configure configure && group != null) {
            return nodes.stream()
                    .filter(node -> configure.members().contains(node.id()))
                    .noneMatch(node -> group.hasAll(node.id()) && node.hasDiskOf(group));
        }
        return command instanceof AlterInSync alter
                && group != null
                && nodes.stream()
                        .anyMatch(
                                node -> node.id().equals(alter.master()) && !node.hasDiskOf(group));
    }

    private void stop(ClusterNode node) {
        if (node.isUp()) {
            repairs.stop(node);
            loop.after(random.nextLong(2000 * MS), () -> repairs.start(node));
        }
    }

    /** Nothing goes from a node, or to it, or both, for a while. */
    private void cutOff(NodeId node, List<NodeId> from) {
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
                (50 + random.nextInt(4000)) * MS, () -> from.forEach(other -> open(node, other)));
    }

    /** The node and the leader of the voters see each other, and nobody else. */
    private void cutOffWithLeader(ClusterNode node) {
        NodeId leader = controller.leader();
        if (leader != null) {
            List<NodeId> rest = others(node.id());
            rest.remove(leader);
            cutOff(node.id(), rest);
            cutOff(leader, rest);
        }
    }

    /** What goes to a node comes late, and then nothing goes the other way. */
    private void slowThenCutOff(NodeId node, List<NodeId> from) {
        long delayNs = (50 + random.nextInt(400)) * MS;
        from.forEach(other -> network.slow(other, node, delayNs));
        loop.after(
                (200 + random.nextInt(1000)) * MS,
                () -> from.forEach(other -> network.block(node, other)));
        loop.after(
                (1500 + random.nextInt(2000)) * MS, () -> from.forEach(other -> open(node, other)));
    }

    private void open(NodeId node, NodeId other) {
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
            repairs.reattach(node);
        }
    }
}
