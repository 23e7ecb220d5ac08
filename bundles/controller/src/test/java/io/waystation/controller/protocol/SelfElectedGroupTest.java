package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.Configuration;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.protocol.Message.DesiredStateRequest;
import io.waystation.controller.protocol.Message.DesiredStateResponse;
import io.waystation.controller.protocol.Message.PlacementUpdate;
import io.waystation.controller.protocol.SingleVoter.Sent;
import io.waystation.internal.mastership.Placement;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests the membership of a group that elects its own master, as under raft. The controller
 * publishes the desired members and the master reports the actual ones.
 */
final class SelfElectedGroupTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final NodeId D = new NodeId("d");

    private final SingleVoter voter = new SingleVoter(GROUP, List.of(A, B, C));

    @Test
    void removesMemberOnlyAfterMasterReportsRemoval() {
        voter.tick();
        assertEquals(List.of(A, B, C), voter.membersOf(GROUP));
        voter.propose(
                new ReplaceConfiguration(
                        1,
                        "somebody",
                        0,
                        0,
                        0,
                        Map.of(Configuration.key(GROUP, Configuration.MEMBERS), "a+b+d")));
        Map<String, String> options = Map.of(Configuration.MEMBERS, "a+b+d");
        GroupWish desiredState = new GroupWish(List.of(A, B, D), Set.of(), options, Era.FIRST);
        Placement placement = new Placement(GROUP, List.of(A, B, D));

        assertEquals(
                List.of(new Sent(A, new DesiredStateResponse(GROUP, desiredState))),
                requestDesiredState(A, List.of(A, B, C)));
        assertEquals(
                List.of(new Sent(C, new DesiredStateResponse(GROUP, desiredState))),
                requestDesiredState(C, List.of()));
        assertEquals(
                List.of(
                        new Sent(B, new PlacementUpdate(placement)),
                        new Sent(D, new PlacementUpdate(placement))),
                voter.tick());
        assertEquals(List.of(A, B, C), voter.membersOf(GROUP));

        assertEquals(
                List.of(new Sent(A, new DesiredStateResponse(GROUP, desiredState))),
                requestDesiredState(A, List.of(D, B, A)));
        voter.tick();
        assertEquals(List.of(A, B, D), voter.membersOf(GROUP));
        assertEquals(
                List.of(
                        new Sent(C, new DesiredStateResponse(GROUP, desiredState)),
                        new Sent(C, new PlacementUpdate(placement))),
                requestDesiredState(C, List.of()));
    }

    @Test
    void replicaRejoiningAsNewMemberRemainsDesired() {
        voter.tick();

        // C is rejoining under a new member id and is still a learner, so the master reports only A
        // and B as members.
        requestDesiredState(A, List.of(A, B));
        voter.tick();
        voter.tick();
        assertEquals(List.of(A, B), voter.membersOf(GROUP));
        Map<String, String> options = Map.of(Configuration.MEMBERS, "a+b+c");
        GroupWish desiredState = new GroupWish(List.of(A, B, C), Set.of(), options, Era.FIRST);
        assertEquals(
                List.of(new Sent(C, new DesiredStateResponse(GROUP, desiredState))),
                requestDesiredState(C, List.of()));
    }

    @Test
    void logEndsAreReportedWhileTheGroupHasNoMaster() {
        SelfElectedGroups groups = new SelfElectedGroups();
        Map<String, String> options = Map.of("strategy", "raft");
        LogEnd end = new LogEnd(7, Term.of(1, 2, 3), 900);

        groups.onReport(A, new DesiredStateRequest(GROUP, List.of(), options).withEnd(end), 0);
        assertEquals(
                List.of(new ReplicaView(GROUP, A, 0, options, end)), groups.replicas(GROUP, 0));

        groups.onReport(B, new DesiredStateRequest(GROUP, List.of(A, B), options).withEnd(end), 0);
        assertEquals(LogEnd.EMPTY, groups.replicas(GROUP, 0).getFirst().end());
    }

    /** Sends a node's request for its desired state, and returns the voter's responses. */
    private List<Sent> requestDesiredState(NodeId node, List<NodeId> members) {
        return voter.receive(
                node, new DesiredStateRequest(GROUP, members, Map.of("strategy", "raft")));
    }
}
