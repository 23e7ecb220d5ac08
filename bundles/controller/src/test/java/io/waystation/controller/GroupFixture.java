package io.waystation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.LogEnd;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A controller state with one group of the replicas a, b and c, and methods that apply the commands
 * of its nodes and of the controller leader.
 */
public final class GroupFixture {
    public static final GroupName GROUP = new GroupName("g");
    public static final NodeId A = new NodeId("a");
    public static final NodeId B = new NodeId("b");
    public static final NodeId C = new NodeId("c");

    private ControllerState state = ControllerState.EMPTY;
    private final Map<NodeId, LogEnd> ends = new HashMap<>();
    private long lastIncarnation;

    public GroupFixture() {
        assertEquals(Verdict.CONFIRMED, apply(new GroupCommand.Configure(GROUP, List.of(A, B, C))));
    }

    /** Returns a newly started group in which a is master and all three replicas are in sync. */
    public static GroupFixture running() {
        GroupFixture group = new GroupFixture();
        group.start(A);
        group.start(B);
        group.start(C);
        assertEquals(Verdict.CONFIRMED, group.elect(A));
        assertEquals(Verdict.CONFIRMED, group.alterInSync(A, Set.of(A, B, C)));
        return group;
    }

    public ControllerState state() {
        return state;
    }

    public GroupRecord group() {
        return Objects.requireNonNull(state.group(GROUP));
    }

    public Verdict apply(ControllerCommand command) {
        ControllerState.Outcome outcome = state.apply(command);
        state = outcome.state();
        return outcome.verdict();
    }

    static ReplicaIdentity identity(NodeId node) {
        return new ReplicaIdentity(node + "-data", node + "-disk", "boot-1", true, true);
    }

    /** Registers a replica after a clean restart with the same data. */
    public Verdict start(NodeId node) {
        return start(node, identity(node));
    }

    Verdict start(NodeId node, ReplicaIdentity identity) {
        LogEnd end = ends.getOrDefault(node, LogEnd.EMPTY);
        return apply(
                new GroupCommand.Register(
                        GROUP, node, ++lastIncarnation, new ReplicaReport(identity, end)));
    }

    /** Registers a replica whose disk was replaced with an empty one. */
    Verdict startWiped(NodeId node) {
        ends.put(node, LogEnd.EMPTY);
        return start(
                node, new ReplicaIdentity(node + "-new", node + "-disk", "boot-1", false, true));
    }

    /**
     * Registers a replica that runs with {@code store.flush=async} after an unclean stop. A new
     * boot id indicates a power cut.
     */
    Verdict startAfterPowerCut(NodeId node, String boot) {
        return start(node, new ReplicaIdentity(node + "-data", node + "-disk", boot, false, false));
    }

    public void end(NodeId node, Term term, long index) {
        ends.put(node, new LogEnd(index, term, index * 100));
    }

    public Verdict alterInSync(NodeId master, Set<NodeId> inSync) {
        return apply(
                new GroupCommand.AlterInSync(
                        GROUP, master, group().term(), group().version(), inSync));
    }

    /** Drains a node. This must be the first revision of the configuration document. */
    public void drain(NodeId node) {
        Map<String, String> values = Map.of(Configuration.drainedKey(node.value()), "true");
        assertEquals(
                Verdict.CONFIRMED, apply(new ReplaceConfiguration(1, "author", 0, 0, 0, values)));
    }

    public Verdict elect(NodeId candidate) {
        return elect(candidate, false, Set.of(A, B, C));
    }

    Verdict elect(NodeId candidate, boolean isUnclean, Set<NodeId> reachable) {
        Map<NodeId, LogEnd> reachableEnds = new HashMap<>();
        reachable.forEach(node -> reachableEnds.put(node, ends.getOrDefault(node, LogEnd.EMPTY)));
        return apply(
                new GroupCommand.Elect(
                        GROUP, group().version(), candidate, reachableEnds, isUnclean));
    }
}
