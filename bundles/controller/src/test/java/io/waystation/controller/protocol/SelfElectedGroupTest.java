package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.Configuration;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.protocol.LoneVoter.Sent;
import io.waystation.controller.protocol.Message.Placed;
import io.waystation.controller.protocol.Message.SelfElected;
import io.waystation.controller.protocol.Message.Wished;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Placement;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** Members of a group whose strategy elects by itself: the controller wants, the master tells. */
final class SelfElectedGroupTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final NodeId D = new NodeId("d");

    private final LoneVoter voter = new LoneVoter(GROUP, List.of(A, B, C));

    @Test
    void itsMembersAreThoseThatItsMasterTellsAndNobodyGoesBeforeThat() {
        voter.ticks();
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
        GroupWish wish = new GroupWish(List.of(A, B, D), Set.of(), options, Era.FIRST);
        Placement invitation = new Placement(GROUP, List.of(A, B, D));

        assertEquals(List.of(new Sent(A, new Wished(GROUP, wish))), asks(A, List.of(A, B, C)));
        assertEquals(List.of(new Sent(C, new Wished(GROUP, wish))), asks(C, List.of()));
        assertEquals(
                List.of(new Sent(B, new Placed(invitation)), new Sent(D, new Placed(invitation))),
                voter.ticks());
        assertEquals(List.of(A, B, C), voter.membersOf(GROUP));

        assertEquals(List.of(new Sent(A, new Wished(GROUP, wish))), asks(A, List.of(D, B, A)));
        voter.ticks();
        assertEquals(List.of(A, B, D), voter.membersOf(GROUP));
        assertEquals(
                List.of(new Sent(C, new Wished(GROUP, wish)), new Sent(C, new Placed(invitation))),
                asks(C, List.of()));
    }

    @Test
    void aReplicaThatRejoinsAsANewMemberIsStillWanted() {
        voter.ticks();

        // The master has removed C's old member; the new one is a learner.
        asks(A, List.of(A, B));
        voter.ticks();
        voter.ticks();
        assertEquals(List.of(A, B), voter.membersOf(GROUP));
        Map<String, String> options = Map.of(Configuration.MEMBERS, "a+b+c");
        GroupWish wish = new GroupWish(List.of(A, B, C), Set.of(), options, Era.FIRST);
        assertEquals(List.of(new Sent(C, new Wished(GROUP, wish))), asks(C, List.of()));
    }

    @Test
    void logEndsAreReportedWhileTheGroupHasNoMaster() {
        SelfElectedGroups groups = new SelfElectedGroups();
        Map<String, String> options = Map.of("strategy", "raft");
        LogEnd end = new LogEnd(7, Term.of(1, 2, 3), 900);

        groups.hear(A, new SelfElected(GROUP, List.of(), options).withEnd(end), 0);
        assertEquals(
                List.of(new ReplicaView(GROUP, A, 0, options, end)), groups.replicas(GROUP, 0));

        groups.hear(B, new SelfElected(GROUP, List.of(A, B), options).withEnd(end), 0);
        assertEquals(LogEnd.EMPTY, groups.replicas(GROUP, 0).getFirst().end());
    }

    /** What a node gets for an answer. */
    private List<Sent> asks(NodeId node, List<NodeId> members) {
        return voter.hears(node, new SelfElected(GROUP, members, Map.of("strategy", "raft")));
    }
}
