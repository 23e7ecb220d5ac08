package io.waystation.simulation;

import io.waystation.broker.group.command.Refusal;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedClock;
import io.waystation.simulation.network.SimulatedNetwork;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A deterministic, seeded simulation of a three-node broker group and a controller with one to five
 * voters. After the faults end, it waits until the nodes are quiescent and checks their state. It
 * repeats the check after a simultaneous power loss on all nodes.
 */
public final class ClusterSimulation implements ClusterFaultInjector.NodeControl {
    private static final long MS = 1_000_000;
    private static final long STEP_NS = 20 * MS;
    private static final long QUIESCENCE_TIMEOUT_NS = 120_000 * MS;
    private static final int PAUSE_MAX_NS = (int) (16 * MS);
    private static final int FAULT_ONE_IN = 60;
    private static final int UNCLEAN_ELECTION_POLL_ONE_IN = 10;
    private static final int ZONE_CRASH_ONE_IN = 300;
    private static final int ROLLBACK_ONE_IN = 40;
    private static final int COMMANDS_PER_ROUND_MAX = 500;
    private static final int NODES = 3;
    private static final int VOTERS = 5;
    private static final int INITIAL_VOTERS = 3;

    private final EventLoop loop = new EventLoop();
    private final RandomGenerator random;
    private final Oracle oracle = new Oracle();
    private final ReplyTracker replies = new ReplyTracker();
    private final SimulatedNetwork network;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final ClusterCheck check;
    private final Workload workload;
    private final Readers readers;
    private final ClusterFaultInjector faultInjector;
    private final Operators operators;
    private final LossCheck losses = new LossCheck(oracle);
    private final @Nullable UncleanElections uncleanElections;
    private @Nullable Rollbacks rollbacks;
    private boolean hasZones;

    /**
     * The statistics of a simulation run. Tests use them to confirm that the run exercised the
     * intended code paths.
     */
    public record Report(
            int acknowledged,
            long committedMessages,
            long messagesRead,
            long terms,
            long inSyncChanges,
            long revisions,
            long voterSetVersions,
            long lostToQuarantine,
            int uncleanElections,
            long lostToUncleanElections,
            Map<Refusal.Reason, Integer> refusals) {}

    /**
     * The actions that simulated operators may take in addition to changing options and members.
     */
    public enum OperatorActions {
        NONE,
        /**
         * Operators switch the replication strategy between sync and async, so sends may be
         * acknowledged before they are committed.
         */
        CHANGE_STRATEGY,
        /** Operators force an unclean election when no in-sync replica is available. */
        ELECT_UNCLEAN
    }

    /**
     * Creates a simulation.
     *
     * @param strategy the replication strategy of every node
     * @param operatorActions the additional actions that operators may take
     * @param faults the deliberate bugs that the checkers should detect
     */
    public ClusterSimulation(
            long seed,
            ReplicationStrategy strategy,
            OperatorActions operatorActions,
            GroupOptions options,
            ClusterFaults faults) {
        SplittableRandom seeds = new SplittableRandom(seed);
        random = seeds.split();
        network = new SimulatedNetwork(loop, seeds.split());
        controller =
                new SimulatedController(
                        loop, seeds.split(), network, LeaseTimes.DEFAULT, faults::apply);
        List<NodeId> voters =
                IntStream.rangeClosed(1, VOTERS).mapToObj(i -> new NodeId("voter-" + i)).toList();
        controller.startVoters(voters, voters.subList(0, INITIAL_VOTERS));
        List<NodeId> members =
                IntStream.rangeClosed(1, NODES).mapToObj(i -> new NodeId("node-" + i)).toList();
        ClusterNode.SharedContext context =
                new ClusterNode.SharedContext(
                        loop,
                        members,
                        network,
                        controller,
                        options,
                        faults.around(strategy),
                        faults::leases,
                        oracle,
                        this::deliver,
                        this::rebuild);
        members.forEach(id -> nodes.add(new ClusterNode(id, context, seeds.split())));
        check = new ClusterCheck(oracle, controller, nodes, losses);
        readers = new Readers(oracle, seeds.split());
        workload = new Workload(oracle, replies, new SimulatedClock(loop), seeds.split());
        // Disks are wiped only with OperatorActions.NONE. In the other modes, a wipe could destroy
        // the only copy of an acknowledged message, which would be reported as a bug.
        faultInjector =
                new ClusterFaultInjector(
                        loop,
                        seeds.split(),
                        network,
                        controller,
                        nodes,
                        this,
                        operatorActions == OperatorActions.NONE);
        operators =
                new Operators(
                        seeds.split(),
                        controller,
                        nodes,
                        operatorActions == OperatorActions.CHANGE_STRATEGY);
        uncleanElections =
                operatorActions == OperatorActions.ELECT_UNCLEAN
                        ? new UncleanElections(loop, seeds.split(), nodes, this, losses)
                        : null;
        controller.commitNow(new GroupCommand.Configure(Incarnation.GROUP, members));
    }

    /**
     * Places the nodes in the zones of {@link TwoZones} with {@code minZones=2}, and enables
     * outages of entire zones.
     */
    public ClusterSimulation inTwoZones() {
        hasZones = true;
        controller.commitNow(TwoZones.configuration());
        return this;
    }

    /**
     * Enables the fault that restores a node's disk from an earlier copy. Requires {@link
     * OperatorActions#NONE}.
     */
    public ClusterSimulation withRollbacks() {
        rollbacks = new Rollbacks(loop, random, controller, nodes, this);
        return this;
    }

    /** Returns how many disks were rolled back. */
    public int rollbacks() {
        return rollbacks == null ? 0 : rollbacks.count();
    }

    /**
     * Runs the simulation and returns its statistics.
     *
     * @throws Violation if a checker detects a broken invariant
     */
    public Report run() {
        nodes.forEach(this::start);
        quiesceAndCheck();
        int rounds = 1 + random.nextInt(3);
        for (int left = rounds; left > 0; left--) {
            runWorkload(random.nextInt(COMMANDS_PER_ROUND_MAX));
            if (random.nextBoolean()) {
                repairAll();
                quiesceAndCheck();
            }
        }
        repairAll();
        quiesceAndCheck();
        nodes.forEach(node -> crash(node, random.nextBoolean()));
        nodes.forEach(this::start);
        quiesceAndCheck();
        check.checkAcknowledgedIsKept();
        operators.check();
        GroupRecord group = group();
        return new Report(
                replies.acknowledged(),
                oracle.messages().size(),
                readers.messagesRead(),
                group.term().number(),
                group.version(),
                controller.state().configuration().revision(),
                controller.state().voters().version(),
                check.lostToQuarantine(),
                losses.elections(),
                losses.lost(),
                replies.refusals());
    }

    private void runWorkload(int commands) {
        int burst = 0;
        if (uncleanElections != null) {
            uncleanElections.scheduleOutage();
        }
        int commandsMin = uncleanElections == null ? 0 : COMMANDS_PER_ROUND_MAX;
        for (int left = Math.max(commandsMin, commands); left > 0; left--) {
            burst = burst > 0 ? burst - 1 : random.nextInt(10) == 0 ? random.nextInt(30) : 0;
            if (burst == 0) {
                loop.runUntil(loop.nowNs() + random.nextInt(PAUSE_MAX_NS));
            }
            if (random.nextInt(FAULT_ONE_IN) == 0) {
                faultInjector.injectFault();
            }
            if (hasZones && random.nextInt(ZONE_CRASH_ONE_IN) == 0) {
                faultInjector.crashZone();
            }
            if (rollbacks != null && random.nextInt(ROLLBACK_ONE_IN) == 0) {
                rollbacks.injectFault();
            }
            ClusterNode node = target();
            if (uncleanElections != null && random.nextInt(UNCLEAN_ELECTION_POLL_ONE_IN) == 0) {
                uncleanElections.electIfNeeded(node);
            }
            if (node.isUp()) {
                submitCommand(node);
                operators.mayAct();
                readers.readRandomly(node.incarnation().engine().view());
            }
        }
    }

    private void submitCommand(ClusterNode node) {
        replies.setTarget(node.incarnation());
        int copiesMin = node.copiesMin();
        int zonesMin = TwoZones.zonesRequiredBy(node);
        SendProbe.Check sendCheck =
                send ->
                        check.acknowledged(
                                node,
                                send,
                                Math.min(copiesMin, node.copiesMin()),
                                Math.min(zonesMin, TwoZones.zonesRequiredBy(node)));
        if (uncleanElections == null) {
            workload.submitCommand(node.incarnation().engine(), sendCheck);
        } else {
            workload.submitSimpleCommand(node.incarnation().engine(), sendCheck);
        }
    }

    /**
     * Picks the node for the next command. Usually this is a node in the master role, which may be
     * a stale master. Sometimes it is any node.
     */
    private ClusterNode target() {
        List<ClusterNode> masters = nodes.stream().filter(ClusterNode::isMaster).toList();
        List<ClusterNode> candidates =
                masters.isEmpty() || random.nextInt(10) == 0 ? nodes : masters;
        return candidates.get(random.nextInt(candidates.size()));
    }

    private void deliver(NodeId from, NodeId to, ByteBuffer message) {
        for (ClusterNode node : nodes) {
            if (node.id().equals(to) && node.isUp()) {
                node.receive(from, message);
            }
        }
    }

    @Override
    public void crash(ClusterNode node, boolean isSilent) {
        if (node.isUp()) {
            replies.crash(node.incarnation());
            node.crash(isSilent);
        }
    }

    @Override
    public void start(ClusterNode node) {
        if (!node.isUp()) {
            node.start(check);
        }
    }

    @Override
    public void stop(ClusterNode node) {
        Incarnation incarnation = node.incarnation();
        incarnation.stop();
        waitForStop(node, incarnation);
    }

    private void waitForStop(ClusterNode node, Incarnation incarnation) {
        loop.after(
                STEP_NS,
                () -> {
                    if (node.isUp() && node.incarnation() == incarnation) {
                        if (incarnation.isStopped()) {
                            node.close();
                            replies.crash(incarnation);
                        } else {
                            waitForStop(node, incarnation);
                        }
                    }
                });
    }

    @Override
    public void reattach(ClusterNode node) {
        node.incarnation().detach();
        node.attach(check);
    }

    /**
     * Simulates rebuilding a replica by wiping its disk. The replica then replicates the entire log
     * from the master, which is equivalent to copying the master's data.
     */
    private void rebuild(ClusterNode node, Incarnation incarnation) {
        incarnation
                .engine()
                .control()
                .retire(
                        () ->
                                loop.after(
                                        1,
                                        () -> {
                                            if (node.isUp() && node.incarnation() == incarnation) {
                                                crash(node, false);
                                                node.wipe();
                                                start(node);
                                            }
                                        }),
                        reason -> {});
    }

    private void repairAll() {
        network.heal();
        controller.voters().forEach(faultInjector::startVoter);
        nodes.forEach(node -> {
            if (node.isUp() && node.incarnation().isStopping()) {
                crash(node, false);
            }
            start(node);
        });
    }

    private void quiesceAndCheck() {
        long limit = loop.nowNs() + QUIESCENCE_TIMEOUT_NS;
        do {
            loop.runUntil(loop.nowNs() + STEP_NS);
            repairAll();
            operators.restoreAllMembers();
            if (loop.nowNs() > limit) {
                replies.checkAllReplied();
                throw new Violation(
                        Rule.GROUP_LIVES,
                        "the group does not come to rest at "
                                + oracle.log().lastIndex()
                                + ": "
                                + nodes);
            }
        } while (!isQuiescent());
        ObservedGroupState replayed = Replay.of(oracle.log(), oracle.queues().keySet());
        for (ClusterNode node : nodes) {
            ObservedGroupState.of(node.incarnation(), oracle.queues().keySet())
                    .checkSameAs(replayed);
            oracle.checkQueues(node.store());
        }
    }

    private boolean isQuiescent() {
        return replies.isEmpty()
                && nodes.stream().filter(ClusterNode::isMaster).count() == 1
                && nodes.stream().allMatch(ClusterNode::isQuiescent)
                && group().inSync().size() == nodes.size()
                && operators.isConfigurationApplied();
    }

    private GroupRecord group() {
        GroupRecord group = controller.state().group(Incarnation.GROUP);
        if (group == null) {
            throw new IllegalStateException("no group");
        }
        return group;
    }
}
