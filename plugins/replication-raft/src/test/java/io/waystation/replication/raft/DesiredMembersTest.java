package io.waystation.replication.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

/** Tests the steps by which the leader, n1, converges on the desired membership. */
class DesiredMembersTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final NodeId N4 = new NodeId("n4");
    private static final RaftMember FIRST = new RaftMember(N1, 0);
    private static final RaftMember SECOND = new RaftMember(N2, 0);
    private static final RaftMember THIRD = new RaftMember(N3, 0);
    private static final RaftMember FOURTH = new RaftMember(N4, 9);
    private static final RaftMembers THREE =
            new RaftMembers(Set.of(FIRST, SECOND, THIRD), Set.of());

    private final DesiredMembers desired = new DesiredMembers();

    private void setDesired(NodeId... nodes) {
        for (int i = 0; i < 4; i++) {
            desired.update(List.of(nodes), Set.of());
        }
    }

    @Test
    void newMemberIsLearnerBeforeVoter() {
        setDesired(N1, N2, N3, N4);
        assertNull(
                desired.next(THREE, N1, Set.of(N1, N2, N3)),
                "n4 has not announced its member number");
        desired.onAnnouncement(N4, 9);
        RaftMembers learning = THREE.withLearner(FOURTH);
        assertEquals(learning, desired.next(THREE, N1, Set.of(N1, N2, N3)));
        assertNull(desired.next(learning, N1, Set.of(N1, N2, N3)));
        RaftMembers four = THREE.withVoter(FOURTH);
        assertEquals(four, desired.next(learning, N1, Set.of(N1, N2, N3, N4)));
        assertNull(desired.next(four, N1, Set.of(N1, N2, N3, N4)));
    }

    @Test
    void keepsVoterIfRemovalWouldLoseQuorum() {
        setDesired(N1, N2);
        assertNull(desired.next(THREE, N1, Set.of(N1, N3)));
        assertEquals(THREE.without(THIRD), desired.next(THREE, N1, Set.of(N1, N2)));
    }

    @Test
    void removesOldMemberBeforeAddingItsReplacement() {
        setDesired(N1, N2, N3);
        desired.onAnnouncement(N3, 5);
        RaftMembers two = THREE.without(THIRD);
        assertNull(desired.next(THREE, N1, Set.of(N1, N3)), "its old log does not count");
        assertEquals(two, desired.next(THREE, N1, Set.of(N1, N2, N3)));
        assertEquals(two.withLearner(new RaftMember(N3, 5)), desired.next(two, N1, Set.of(N1, N2)));
    }

    @Test
    void removedLeaderStaysUntilAnotherLeads() {
        setDesired(N2, N3);
        assertTrue(desired.isBeingRemoved(N1));
        assertNull(desired.next(THREE, N1, Set.of(N1, N2, N3)));
        assertEquals(THREE.without(FIRST), desired.next(THREE, N2, Set.of(N1, N2, N3)));
    }

    @Test
    void ignoresDesiredNodesUntilTheyAreStable() {
        setDesired(N1, N2, N3);
        desired.update(List.of(N2, N3), Set.of());
        desired.update(List.of(N2, N3), Set.of());
        assertFalse(desired.isBeingRemoved(N1));
        assertNull(desired.next(THREE, N1, Set.of(N1, N2, N3)));
    }
}
