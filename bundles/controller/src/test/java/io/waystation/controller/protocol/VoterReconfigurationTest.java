package io.waystation.controller.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ChangeVoters;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.VoterSet;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.protocol.Message.MembershipRequest;
import io.waystation.controller.protocol.Message.MembershipResponse;
import io.waystation.controller.protocol.Message.VoterSetUpdate;
import io.waystation.raft.RaftMember;
import io.waystation.raft.RaftMembers;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests how the controller leader, node a, changes the voters. A fake Raft group applies every
 * membership change immediately.
 */
final class VoterReconfigurationTest implements VoterPorts, Membership {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final RaftMember SELF = new RaftMember(A, 0);
    private static final long PAUSE_NS = 1_000_000_000;

    private final List<Message> sent = new ArrayList<>();
    private final List<ControllerCommand> proposed = new ArrayList<>();
    private RaftMembers members = new RaftMembers(Set.of(SELF), Set.of());
    private Set<NodeId> upToDate = Set.of(A);
    private long nowNs;
    private final VoterReconfiguration reconfiguration =
            new VoterReconfiguration(
                    SELF, LeaseTimes.DEFAULT::promiseNs, this, new VoterSet(4, Map.of(A, 0)));

    @Test
    void newNodeBecomesLearnerAndRaftVoterBeforeJoiningVoterSet() {
        tick(B, A);
        assertTrue(sent.contains(new MembershipRequest(true)), "b receives a membership request");
        reconfiguration.onMembershipResponse(A, new MembershipResponse(0, 4, true));
        reconfiguration.onMembershipResponse(B, new MembershipResponse(7, 0, false));
        tick(B, A);
        RaftMember b = new RaftMember(B, 7);
        assertEquals(new RaftMembers(Set.of(SELF), Set.of(b)), members);
        tick(B, A);
        assertEquals(Set.of(b), members.learners(), "b has not caught up");
        upToDate = Set.of(A, B);
        tick(B, A);
        assertEquals(Set.of(SELF, b), members.voters());
        assertEquals(List.of(), proposed);
        tick(B, A);
        assertEquals(List.of(new ChangeVoters(4, Map.of(A, 0, B, 7))), proposed);
    }

    @Test
    void nextStepWaitsUntilLeasesOfEarlierSetExpire() {
        RaftMember b = new RaftMember(B, 7);
        members = new RaftMembers(Set.of(SELF, b), Set.of());
        upToDate = Set.of(A, B, C);
        reconfiguration.applied(new VoterSet(5, Map.of(A, 0, B, 7)));
        reconfiguration.onMembershipResponse(A, new MembershipResponse(0, 5, true));
        reconfiguration.onMembershipResponse(C, new MembershipResponse(8, 0, false));
        for (MembershipResponse insufficient :
                List.of(
                        new MembershipResponse(7, 4, true),
                        new MembershipResponse(7, 5, false),
                        new MembershipResponse(9, 5, true))) {
            reconfiguration.onMembershipResponse(B, insufficient);
            tick(A, B, C);
            assertEquals(Set.of(), members.learners(), insufficient::toString);
        }
        reconfiguration.onMembershipResponse(B, new MembershipResponse(7, 5, true));
        tick(A, B, C);
        assertEquals(Set.of(new RaftMember(C, 8)), members.learners());
    }

    @Test
    void promisesNothingAsReplacedMemberOrForOutdatedVoterSet() {
        VoterSet now = new VoterSet(5, Map.of(A, 0));
        reconfiguration.applied(now);
        assertTrue(reconfiguration.mayPromise(B, 5));
        assertTrue(reconfiguration.mayPromise(B, 6), "a newer voter set");
        assertEquals(List.of(), sent);
        assertFalse(reconfiguration.mayPromise(B, 4));
        assertEquals(List.of(new VoterSetUpdate(now)), sent);
        reconfiguration.applied(new VoterSet(6, Map.of(A, 1)));
        assertFalse(reconfiguration.mayPromise(B, 6));
    }

    @Test
    void newDesiredVoterIsAddedBeforeTheNextIdlePoll() {
        reconfiguration.onMembershipResponse(A, new MembershipResponse(0, 4, true));
        reconfiguration.onMembershipResponse(B, new MembershipResponse(7, 0, false));
        tick(A);

        reconfiguration.tick(List.of(A, B));

        assertEquals(Set.of(new RaftMember(B, 7)), members.learners());
    }

    @Test
    void voterThatLostItsDiskIsReplacedBeforeTheNextIdlePoll() {
        RaftMember c = new RaftMember(C, 0);
        members = new RaftMembers(Set.of(SELF, new RaftMember(B, 0), c), Set.of());
        upToDate = Set.of(A, C);
        reconfiguration.applied(new VoterSet(5, Map.of(A, 0, B, 0, C, 0)));
        nodes().forEach(node ->
                reconfiguration.onMembershipResponse(node, new MembershipResponse(0, 5, true)));
        tick(A, B, C);

        reconfiguration.onMembershipResponse(B, new MembershipResponse(7, 0, false));
        reconfiguration.tick(List.of(A, B, C));

        assertEquals(Set.of(SELF, c), members.voters());
    }

    /** Advances the clock and runs one tick with the given desired voters. */
    private void tick(NodeId... desired) {
        nowNs += PAUSE_NS;
        reconfiguration.tick(List.of(desired));
    }

    @Override
    public @Nullable RaftMembers members() {
        return members;
    }

    @Override
    public Set<NodeId> upToDate() {
        return upToDate;
    }

    @Override
    public void change(RaftMembers next) {
        members = next;
    }

    @Override
    public void handOver() {
        throw new AssertionError("nobody else can lead");
    }

    @Override
    public Membership membership() {
        return this;
    }

    @Override
    public void send(NodeId to, Message message) {
        sent.add(message);
    }

    @Override
    public void propose(ControllerCommand command) {
        proposed.add(command);
    }

    @Override
    public NodeId leader() {
        return A;
    }

    @Override
    public void storeAgreements(Map<GroupName, Long> agreed) {
        throw new AssertionError("no agreement is expected");
    }

    @Override
    public void storeLeaseExtension(long extensionNs) {
        throw new AssertionError("the lease is not extended");
    }

    @Override
    public long storedLeaseExtensionNs() {
        return 0;
    }

    @Override
    public Set<NodeId> nodes() {
        return Set.of(A, B, C);
    }

    @Override
    public long wallMs() {
        return 0;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }
}
