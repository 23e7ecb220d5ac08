package io.waystation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.TopologyChange.CancelDecommission;
import io.waystation.controller.TopologyChange.ContinueDecommission;
import io.waystation.controller.TopologyChange.CreateGroup;
import io.waystation.controller.TopologyChange.Decommission;
import io.waystation.controller.TopologyChange.DeleteGroup;
import io.waystation.controller.TopologyChange.MovePort;
import io.waystation.controller.TopologyChange.RegisterNode;
import io.waystation.controller.TopologyChange.Restore;
import io.waystation.controller.TopologyChange.SetDraining;
import io.waystation.controller.protocol.CommandCodec;
import io.waystation.controller.protocol.RecordCodec;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.GroupDefinition.Origin;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tests topology changes. Every command and every resulting state is also round-tripped through its
 * codec.
 */
final class TopologyRulesTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final GroupName SEEDED = new GroupName("seeded");
    private static final GroupName A = new GroupName("a");
    private static final GroupName B = new GroupName("b");

    private ControllerState state = ControllerState.EMPTY;

    @BeforeEach
    void seed() {
        apply(new ChangeVoters(0, Map.of(N1, 0)));
        apply(new GroupCommand.Configure(SEEDED, List.of(N1, N2)));
        List.of(N1, N2, N3).forEach(node -> change(register(node)));
    }

    @Test
    void newGroupsGetPortsWithRoomForVipPorts() {
        change(create(A, N1));
        change(create(B, N2));
        assertEquals(
                List.of(10911, 10921, 10931),
                Stream.of(SEEDED, A, B).map(group -> state.topology().port(N1, group)).toList());
        assertRefused(new MovePort(B, 2), "collides with transport.port");
        assertRefused(new MovePort(B, 4), "VIP port 10913");
        assertRefused(new MovePort(B, 8), "the VIP port of broker group a");
        assertRefused(new MovePort(B, 60_000), "outside the range");
        change(new MovePort(SEEDED, 30));
        assertTrue(TopologyRules.isApplied(state, register(N1)), "settings do not move it back");
    }

    @Test
    void nodesOnOneHostShareTheirPorts() {
        change(new RegisterNode("id", node(N2, "n1", 10921), List.of()));
        assertEquals(20, PortAllocator.allocate(state.topology(), A));
    }

    @Test
    void theThirdGroupOfTheSettingsAvoidsTheTransportPort() {
        NodeInfo node = node(N1, "n1", 10911);
        assertEquals(
                List.of(10911, 10912, 11013, 10914),
                Stream.of(0, 1, 2, 3).map(node::portOffsetAt).map(node::brokerPort).toList());
    }

    @Test
    void refusesInvalidGroups() {
        assertRefused(create(SEEDED, N1), "already exists");
        assertRefused(create(A), "at least one member");
        assertRefused(create(A, N1, N1), "twice");
        assertRefused(create(A, new NodeId("n9")), "no node n9");
        assertRefused(new SetDraining(SEEDED, true), "last broker group");
    }

    @Test
    void theJmsHomeChangesOnlyWhenItIsDeleted() {
        change(create(A, N1));
        assertEquals(SEEDED, state.topology().jmsHome());
        delete(SEEDED);
        assertEquals(A, state.topology().jmsHome());
    }

    @Test
    void aDeletedGroupNeverReturns() {
        change(create(A, N1));
        assertEquals(Map.of("minInSync", "1"), state.group(A).options());
        delete(A);
        assertNull(state.group(A));
        assertEquals(Map.of(), state.configuration().values());
        assertEquals(
                Verdict.INVALID, state.apply(new GroupCommand.Configure(A, List.of(N1))).verdict());
        assertRefused(create(A, N1), "deleted broker group");
    }

    @Test
    void aDelayedCommandHasNoEffect() {
        change(create(A, N1));
        ChangeTopology drain = command(new SetDraining(A, true));
        apply(drain);
        change(new SetDraining(A, false));
        assertEquals(Verdict.STALE_VERSION, state.apply(drain).verdict());
    }

    @Test
    void aNodeLeavesOnlyAfterItsReplacementHasCaughtUp() {
        assertRefused(new Decommission(N1, Map.of(), null), "only controller voter");
        report(N1);
        report(N2);
        apply(
                new GroupCommand.Elect(
                        SEEDED,
                        state.group(SEEDED).version(),
                        N1,
                        Map.of(N1, LogEnd.EMPTY, N2, LogEnd.EMPTY),
                        false));
        change(new Decommission(N2, Map.of(SEEDED, N3), null));
        apply(new GroupCommand.Configure(SEEDED, List.of(N1, N2, N3)));
        report(N3);
        assertTrue(TopologyRules.isApplied(state, new ContinueDecommission()), "n3 is not in sync");
        assertRefused(create(A, N2), "being decommissioned");

        GroupRecord group = state.group(SEEDED);
        apply(
                new GroupCommand.AlterInSync(
                        SEEDED, N1, group.term(), group.version(), Set.of(N1, N2, N3)));
        change(new ContinueDecommission());
        assertEquals(List.of(N1, N3), state.group(SEEDED).desiredMembers());
        apply(new GroupCommand.Configure(SEEDED, List.of(N1, N3)));
        change(new ContinueDecommission());

        assertEquals(
                List.of("n1:5701", "n3:5701"),
                state.topology().routeExchanges(List.of("n1:5701", "n2:5701")));
        assertRefused(register(N2), "was decommissioned");
        assertRefused(new CancelDecommission(N2), "already decommissioned");
    }

    @Test
    void aSeedGivesWayToTheAddressOfItsReplacement() {
        List<String> registered = state.topology().routeExchanges(List.of());
        List<String> seeds = registered.stream().map(each -> each.replace("n2", "lost")).toList();
        assertEquals(registered, state.topology().routeExchanges(seeds));
    }

    @Test
    void aCancelledDecommissionKeepsTheNode() {
        change(new Decommission(N1, Map.of(), N2));
        change(new CancelDecommission(N1));
        assertTrue(TopologyRules.isApplied(state, new ContinueDecommission()));
    }

    @Test
    void aCopyRestoresAControllerThatLostItsData() {
        change(create(A, N1));
        apply(new GroupCommand.Configure(A, List.of(N2, N3)));
        delete(SEEDED);
        Topology copy = state.topology();
        state = ControllerState.EMPTY;
        seed();
        change(new Restore(copy));
        assertEquals(Set.of(A), state.groups().keySet());
        assertEquals(List.of(N2, N3), state.group(A).members());
    }

    private void report(NodeId node) {
        ReplicaIdentity identity = new ReplicaIdentity(node.value(), "disk", "boot", true, true);
        apply(
                new GroupCommand.Register(
                        SEEDED, node, 1, new ReplicaReport(identity, LogEnd.EMPTY)));
    }

    private void delete(GroupName group) {
        assertRefused(new DeleteGroup(group), "still accepts messages");
        change(new SetDraining(group, true));
        change(new DeleteGroup(group));
    }

    private CreateGroup create(GroupName name, NodeId... members) {
        int offset = PortAllocator.allocate(state.topology(), name);
        return new CreateGroup(
                new GroupDefinition(name, List.of(members), "sync", offset, Origin.CREATED, false),
                Map.of("minInSync", "1"));
    }

    private static RegisterNode register(NodeId id) {
        return new RegisterNode(
                "id",
                node(id, id.value(), 10911),
                List.of(new GroupDefinition(SEEDED, List.of(), "sync", 0, Origin.SETTINGS, false)));
    }

    private static NodeInfo node(NodeId id, String host, int brokerPort) {
        return new NodeInfo(
                id,
                "zone",
                List.of("nameserver", "broker"),
                "1",
                new NodeInfo.Endpoints(host, host + ":10913", host + ":9876", host + ":5701"),
                Map.of("broker.port", brokerPort, "transport.port", brokerPort + 2));
    }

    private ChangeTopology command(TopologyChange change) {
        return new ChangeTopology(state.topology().revision(), "test", 1, change);
    }

    private void change(TopologyChange change) {
        apply(command(change));
        assertTrue(TopologyRules.isApplied(state, change), "idempotent");
    }

    private void apply(ControllerCommand command) {
        assertEquals(command, CommandCodec.decode(CommandCodec.encode(command)));
        ControllerState.Outcome outcome = state.apply(command);
        assertEquals(Verdict.CONFIRMED, outcome.verdict(), command.toString());
        state = outcome.state();
        assertEquals(state, RecordCodec.decodeSnapshot(RecordCodec.encode(1, state)).state());
    }

    private void assertRefused(TopologyChange change, String reason) {
        String refusal =
                TopologyRules.refusal(state, change).map(Text::toString).orElse("accepted");
        assertTrue(refusal.contains(reason), refusal);
        assertEquals(
                new ControllerState.Outcome(Verdict.INVALID, state), state.apply(command(change)));
    }
}
