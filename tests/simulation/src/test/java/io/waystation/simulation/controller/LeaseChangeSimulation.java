package io.waystation.simulation.controller;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.simulation.env.DriftingClock;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.env.SimulatedEnvironment;
import io.waystation.simulation.network.SimulatedNetwork;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Mastership;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Changes the failure detection time at random while voters restart, stay away, lose their disks
 * and are replaced, and masters are cut off. It runs the real voters and controller clients without
 * brokers, so that a seed can cover many long leases. Not thread-safe.
 */
final class LeaseChangeSimulation {
    private static final long MS = 1_000_000;
    private static final int STEPS = 60;
    private static final GroupName GROUP = new GroupName("g");
    private static final List<String> TIMES_MS = List.of("500", "500", "2000", "10000");

    private final EventLoop loop = new EventLoop();
    private final SplittableRandom random;
    private final SimulatedNetwork network;
    private final SimulatedController controller;
    private final List<NodeId> voters = ids("voter-", 5);
    private final List<NodeId> members = ids("node-", 3);
    private final Map<NodeId, SimulatedMastership> nodes = new TreeMap<>();
    private boolean hadTwoMasters;

    /**
     * The result of a run.
     *
     * @param hadTwoMasters whether a node held a lease after another was elected
     * @param hasRecovered whether a master held a lease after the faults had ended
     */
    record Report(boolean hadTwoMasters, boolean hasRecovered, long elections, long voterSets) {}

    LeaseChangeSimulation(long seed) {
        random = new SplittableRandom(seed);
        network = new SimulatedNetwork(loop, random.split());
        controller =
                new SimulatedController(
                        loop, random.split(), network, LeaseTimes.DEFAULT, ControllerState::apply);
        controller.startVoters(voters, voters.subList(0, 3));
        controller.commitNow(new GroupCommand.Configure(GROUP, members));
        controller.observe(_ -> checkLeases());
        members.forEach(this::startNode);
    }

    private static List<NodeId> ids(String prefix, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> new NodeId(prefix + i)).toList();
    }

    private void startNode(NodeId id) {
        DriftingClock clock = new DriftingClock(loop, random.nextInt(-10_000, 10_000), 0);
        network.plug(id, _ -> {});
        SimulatedMastership node =
                new SimulatedMastership(
                        id,
                        new SimulatedEnvironment(loop, clock, random.split()),
                        clock,
                        controller,
                        LeaseRule.REAL);
        nodes.put(id, node);
        ReplicaIdentity identity = new ReplicaIdentity(id.value(), "disk", "boot", true, true);
        Mastership replica = node.open(GROUP, identity, () -> LogEnd.EMPTY, Map.of());
        replica.join(
                LogEnd.EMPTY,
                decision -> {
                    if (decision.isMaster(id) && decision.inSync().size() < members.size()) {
                        replica.alterInSync(decision, Set.copyOf(members));
                    }
                });
    }

    /** Returns the extension that the committed configuration requests. */
    long configuredExtensionNs() {
        return LeaseTimes.extensionNs(controller.state().configuration().failureDetectionMs());
    }

    Report run(VoterFaults faults) {
        controller.plant(faults);
        runFor(3_000);
        for (int step = 0; step < STEPS && !hadTwoMasters; step++) {
            act();
            runFor(random.nextInt(random.nextBoolean() ? 100 : 3_000));
        }
        runFor(30_000);
        return new Report(
                hadTwoMasters,
                nodes.values().stream().anyMatch(SimulatedMastership::holdsLease),
                group().term().number(),
                controller.state().voters().version());
    }

    private void act() {
        switch (random.nextInt(8)) {
            case 0, 1 -> configure(Configuration.FAILURE_DETECTION, any(TIMES_MS));
            case 2, 3 -> isolate(Objects.requireNonNullElse(group().master(), members.getFirst()));
            case 4 -> isolate(any(voters));
            case 5 -> someVoters().forEach(voter -> restart(voter, 300, false));
            case 6 -> restart(any(voters), 12_000, random.nextBoolean());
            default ->
                    configure(
                            Configuration.VOTERS,
                            someVoters().stream()
                                    .map(NodeId::value)
                                    .collect(Collectors.joining("+")));
        }
    }

    private void configure(String key, String value) {
        Configuration now = controller.state().configuration();
        Map<String, String> values = new TreeMap<>(now.values());
        values.put(key, value);
        controller.commitNow(
                new ReplaceConfiguration(
                        random.nextLong(), "operator", 0, now.revision(), Revision.NONE, values));
    }

    /**
     * Cuts a node off from the voters. An isolated voter still confirms leases, with its old
     * setting.
     */
    private void isolate(NodeId node) {
        long durationNs = random.nextLong(14_000 * MS);
        for (NodeId voter : voters) {
            if (!voter.equals(node)) {
                network.block(node, voter);
                network.block(voter, node);
                loop.after(
                        durationNs,
                        () -> {
                            network.unblock(node, voter);
                            network.unblock(voter, node);
                        });
            }
        }
    }

    private void restart(NodeId voter, int absenceMsMax, boolean losesDisk) {
        if (controller.isUp(voter)) {
            controller.crash(voter);
            if (losesDisk) {
                controller.wipe(voter);
            }
            loop.after(random.nextLong(absenceMsMax * MS), () -> controller.start(voter));
        }
    }

    private void runFor(int durationMs) {
        long endNs = loop.nowNs() + durationMs * MS;
        while (loop.nowNs() < endNs) {
            loop.runUntil(loop.nowNs() + 10 * MS);
            checkLeases();
        }
    }

    private void checkLeases() {
        nodes.forEach(
                (id, node) -> hadTwoMasters |= node.holdsLease() && !id.equals(group().master()));
    }

    private List<NodeId> someVoters() {
        List<NodeId> shuffled = new ArrayList<>(voters);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, 1 + random.nextInt(voters.size()));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private GroupRecord group() {
        return Objects.requireNonNull(controller.state().group(GROUP));
    }
}
