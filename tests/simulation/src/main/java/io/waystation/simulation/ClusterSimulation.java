package io.waystation.simulation;

import io.waystation.broker.group.Refusal;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.LeaseTimes;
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
 * One run of a group of three nodes with one to five voters of a controller, decided by its seed
 * alone. When the misfortune is over, the nodes come to rest and are looked at, and once more after
 * all of them have lost power at once.
 */
public final class ClusterSimulation implements Misfortune.Repairs {
    private static final long MS = 1_000_000;
    private static final long STEP_NS = 20 * MS;
    private static final long REST_MAX_NS = 120_000 * MS;
    private static final int PAUSE_MAX_NS = (int) (16 * MS);
    private static final int MISFORTUNE_ONE_IN = 60;
    private static final int LOOK_ONE_IN = 10;
    private static final int ZONE_CRASH_ONE_IN = 300;
    private static final int ROLLBACK_ONE_IN = 40;
    private static final int COMMANDS_PER_ROUND_MAX = 500;
    private static final int NODES = 3;
    private static final int VOTERS = 5;
    private static final int FOUNDERS = 3;

    private final EventLoop loop = new EventLoop();
    private final RandomGenerator random;
    private final Truth truth = new Truth();
    private final Promises promises = new Promises();
    private final SimulatedNetwork network;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final ClusterCheck check;
    private final Workload workload;
    private final Readers readers;
    private final Misfortune misfortune;
    private final Operators operators;
    private final LossCheck losses = new LossCheck(truth);
    private final @Nullable UncleanElections uncleanElections;
    private @Nullable Rollbacks rollbacks;
    private boolean hasZones;

    /** What a run has come by: to see that it was worth running. */
    public record Report(
            int acknowledged,
            long committedMessages,
            long messagesRead,
            long terms,
            long changesOfTheSet,
            long revisions,
            long setsOfVoters,
            long lostToQuarantine,
            int uncleanElections,
            long lostByThem,
            Map<Refusal.Reason, Integer> refusals) {}

    /** What operators do beside changing options and members. */
    public enum Powers {
        NONE,
        /** They change to sync and async: sends may be acknowledged before they are committed. */
        CHANGE_STRATEGY,
        /** They elect masters that may lack something, when there are no others. */
        ELECT_UNCLEAN
    }

    /**
     * @param strategy of every node
     * @param powers of operators
     * @param faults what is broken on purpose, to see whether it is found
     */
    public ClusterSimulation(
            long seed,
            ReplicationStrategy strategy,
            Powers powers,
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
        controller.startVoters(voters, voters.subList(0, FOUNDERS));
        List<NodeId> members =
                IntStream.rangeClosed(1, NODES).mapToObj(i -> new NodeId("node-" + i)).toList();
        ClusterNode.World world =
                new ClusterNode.World(
                        loop,
                        members,
                        network,
                        controller,
                        options,
                        faults.around(strategy),
                        faults::leases,
                        truth,
                        this::deliver,
                        this::rebuild);
        members.forEach(id -> nodes.add(new ClusterNode(id, world, seeds.split())));
        check = new ClusterCheck(truth, controller, nodes, losses);
        readers = new Readers(truth, seeds.split());
        workload = new Workload(truth, promises, new SimulatedClock(loop), seeds.split());
        // What is acknowledged early must not be lost with its disk: that could not be told from a
        // fault.
        misfortune =
                new Misfortune(
                        loop,
                        seeds.split(),
                        network,
                        controller,
                        nodes,
                        this,
                        powers == Powers.NONE);
        operators =
                new Operators(seeds.split(), controller, nodes, powers == Powers.CHANGE_STRATEGY);
        uncleanElections =
                powers == Powers.ELECT_UNCLEAN
                        ? new UncleanElections(loop, seeds.split(), nodes, this, losses)
                        : null;
        controller.order(new GroupCommand.Configure(Life.GROUP, members));
    }

    /** Places the nodes in {@link TwoRooms} with {@code minZones=2}; whole rooms then fail too. */
    public ClusterSimulation inTwoRooms() {
        hasZones = true;
        controller.order(TwoRooms.configuration());
        return this;
    }

    /** Disks also return older than they were. Only with {@link Powers#NONE}. */
    public ClusterSimulation withRollbacks() {
        rollbacks = new Rollbacks(loop, random, controller, nodes, this);
        return this;
    }

    /** Returns how many disks were rolled back. */
    public int rollbacks() {
        return rollbacks == null ? 0 : rollbacks.count();
    }

    /**
     * @throws Violation when a checker finds something
     */
    public Report run() {
        nodes.forEach(this::start);
        rest();
        int rounds = 1 + random.nextInt(3);
        for (int left = rounds; left > 0; left--) {
            live(random.nextInt(COMMANDS_PER_ROUND_MAX));
            if (random.nextBoolean()) {
                repairAll();
                rest();
            }
        }
        repairAll();
        rest();
        nodes.forEach(node -> crash(node, random.nextBoolean()));
        nodes.forEach(this::start);
        rest();
        check.checkAcknowledgedIsKept();
        operators.check();
        GroupRecord group = group();
        return new Report(
                promises.acknowledged(),
                truth.messages().size(),
                readers.messagesRead(),
                group.term().number(),
                group.version(),
                controller.state().configuration().revision(),
                controller.state().voters().version(),
                check.lostToQuarantine(),
                losses.elections(),
                losses.lost(),
                promises.refusals());
    }

    private void live(int commands) {
        int burst = 0;
        if (uncleanElections != null) {
            uncleanElections.strikeLater();
        }
        int least = uncleanElections == null ? 0 : COMMANDS_PER_ROUND_MAX;
        for (int left = Math.max(least, commands); left > 0; left--) {
            burst = burst > 0 ? burst - 1 : random.nextInt(10) == 0 ? random.nextInt(30) : 0;
            if (burst == 0) {
                loop.runUntil(loop.nowNs() + random.nextInt(PAUSE_MAX_NS));
            }
            if (random.nextInt(MISFORTUNE_ONE_IN) == 0) {
                misfortune.strike();
            }
            if (hasZones && random.nextInt(ZONE_CRASH_ONE_IN) == 0) {
                misfortune.crashZone();
            }
            if (rollbacks != null && random.nextInt(ROLLBACK_ONE_IN) == 0) {
                rollbacks.strike();
            }
            ClusterNode node = target();
            if (uncleanElections != null && random.nextInt(LOOK_ONE_IN) == 0) {
                uncleanElections.look(node);
            }
            if (node.isUp()) {
                giveCommand(node);
                operators.mayAct();
                readers.readSomething(node.life().engine().view());
            }
        }
    }

    private void giveCommand(ClusterNode node) {
        promises.givenTo(node.life());
        int copiesMin = node.copiesMin();
        int zonesMin = TwoRooms.promisedBy(node);
        SendProbe.Check ofSend =
                send ->
                        check.acknowledged(
                                node,
                                send,
                                Math.min(copiesMin, node.copiesMin()),
                                Math.min(zonesMin, TwoRooms.promisedBy(node)));
        if (uncleanElections == null) {
            workload.giveCommand(node.life().engine(), ofSend);
        } else {
            workload.giveSimpleCommand(node.life().engine(), ofSend);
        }
    }

    /** Clients know a master, mostly; for a while there may be one that is none any more. */
    private ClusterNode target() {
        List<ClusterNode> masters = nodes.stream().filter(ClusterNode::isMaster).toList();
        List<ClusterNode> among = masters.isEmpty() || random.nextInt(10) == 0 ? nodes : masters;
        return among.get(random.nextInt(among.size()));
    }

    private void deliver(NodeId from, NodeId to, ByteBuffer message) {
        for (ClusterNode node : nodes) {
            if (node.id().equals(to) && node.isUp()) {
                node.receive(from, message);
            }
        }
    }

    // --- what is done about misfortune

    @Override
    public void crash(ClusterNode node, boolean isSilent) {
        if (node.isUp()) {
            promises.crash(node.life());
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
        Life life = node.life();
        life.stop();
        waitForStop(node, life);
    }

    private void waitForStop(ClusterNode node, Life life) {
        loop.after(
                STEP_NS,
                () -> {
                    if (node.isUp() && node.life() == life) {
                        if (life.isStopped()) {
                            node.close();
                            promises.crash(life);
                        } else {
                            waitForStop(node, life);
                        }
                    }
                });
    }

    @Override
    public void reattach(ClusterNode node) {
        node.life().detach();
        node.attach(check);
    }

    /** An empty disk gets everything from the master, as a copy of its data does. */
    private void rebuild(ClusterNode node, Life life) {
        life.engine()
                .retire(
                        () ->
                                loop.after(
                                        1,
                                        () -> {
                                            if (node.isUp() && node.life() == life) {
                                                crash(node, false);
                                                node.wipe();
                                                start(node);
                                            }
                                        }),
                        why -> {});
    }

    private void repairAll() {
        network.heal();
        controller.voters().forEach(misfortune::startVoter);
        nodes.forEach(
                node -> {
                    if (node.isUp() && node.life().isStopping()) {
                        crash(node, false);
                    }
                    start(node);
                });
    }

    // --- rest

    private void rest() {
        long limit = loop.nowNs() + REST_MAX_NS;
        do {
            loop.runUntil(loop.nowNs() + STEP_NS);
            repairAll();
            operators.takeAllBack();
            if (loop.nowNs() > limit) {
                promises.checkAllKept();
                throw new Violation(
                        Rule.GROUP_LIVES,
                        "the group does not come to rest at "
                                + truth.log().lastIndex()
                                + ": "
                                + nodes);
            }
        } while (!isAtRest());
        StateOfGroup replayed = Replay.of(truth.log(), truth.queues().keySet());
        for (ClusterNode node : nodes) {
            StateOfGroup.of(node.life(), truth.queues().keySet()).checkSameAs(replayed);
            truth.checkQueues(node.store());
        }
    }

    private boolean isAtRest() {
        return promises.isEmpty()
                && nodes.stream().filter(ClusterNode::isMaster).count() == 1
                && nodes.stream().allMatch(ClusterNode::isAtRest)
                && group().inSync().size() == nodes.size()
                && operators.areObeyed();
    }

    private GroupRecord group() {
        GroupRecord group = controller.state().group(Life.GROUP);
        if (group == null) {
            throw new IllegalStateException("no group");
        }
        return group;
    }
}
