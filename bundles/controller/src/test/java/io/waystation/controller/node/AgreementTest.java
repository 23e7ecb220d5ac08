package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.GroupRecord.Phase;
import io.waystation.controller.Registration;
import io.waystation.controller.VoterSet;
import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.protocol.Membership;
import io.waystation.controller.protocol.Message;
import io.waystation.controller.protocol.Message.GroupVote;
import io.waystation.controller.protocol.Message.GroupVoteRequest;
import io.waystation.controller.protocol.Message.HeartbeatRequest;
import io.waystation.controller.protocol.Message.ReplicaHeartbeat;
import io.waystation.controller.protocol.Message.VoteRequest;
import io.waystation.controller.protocol.Message.VoteResponse;
import io.waystation.controller.protocol.Voter;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.controller.protocol.VoterPorts;
import io.waystation.internal.mastership.ReplicaIdentity;
import io.waystation.internal.mastership.ReplicaReport;
import io.waystation.raft.RaftMember;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Era;
import io.waystation.spi.mastership.LogEnd;
import io.waystation.spi.mastership.Reach;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests that a voter's agreement to an election survives a restart of the voter. It must, because a
 * new master may have been elected in the meantime.
 */
@SuppressWarnings("NullAway.Init") // JUnit injects the directory.
class AgreementTest {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeId VOTER = new NodeId("v1");
    private static final NodeId LEADER = new NodeId("v2");
    private static final NodeId MASTER = new NodeId("a");
    private static final Term TERM = Term.of(0, 0, 3);
    private static final long VERSION = 7;
    private static final long LONG_NS = 10_000_000_000L;
    private static final ReplicaReport REPORT =
            new ReplicaReport(
                    new ReplicaIdentity("data", "disk", "boot", true, true), LogEnd.EMPTY);
    private static final ControllerState STATE =
            ControllerState.of(
                    List.of(
                            new GroupRecord(
                                    GROUP,
                                    List.of(MASTER),
                                    VERSION,
                                    TERM,
                                    MASTER,
                                    Phase.SETTLED,
                                    Set.of(MASTER),
                                    Set.of(),
                                    Map.of(
                                            MASTER,
                                            new Registration(
                                                    5, 1, REPORT, REPORT.identity(), false)),
                                    null,
                                    Map.of(),
                                    Era.FIRST,
                                    Reach.ANY)),
                    Configuration.EMPTY,
                    new VoterSet(1, Map.of(VOTER, 0, LEADER, 0, new NodeId("v3"), 0)));

    @TempDir Path directory;
    private final List<Message> sent = new ArrayList<>();
    private long nowNs;

    @Test
    void confirmsNoHeartbeatAfterAgreementEvenAfterRestart() {
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            Voter voter = startVoter(database);
            assertEquals(1, countHeartbeatResponses(voter), "confirmed before the agreement");
            runFor(voter, LONG_NS);
            voter.receive(LEADER, new VoteRequest(List.of(new GroupVoteRequest(GROUP, VERSION))));
            assertEquals(
                    List.of(new VoteResponse(List.of(new GroupVote(GROUP, VERSION, true, true)))),
                    sent);
            assertEquals(0, countHeartbeatResponses(voter));
        }
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            assertEquals(0, countHeartbeatResponses(startVoter(database)), "after the restart");
        }
    }

    @Test
    void pausedVoterDoesNotCountItsPauseAgainstTheMaster() {
        try (ControllerDatabase database = ControllerDatabase.open(directory)) {
            Voter voter = startVoter(database);
            runFor(voter, LONG_NS);
            assertEquals(1, countHeartbeatResponses(voter));
            nowNs += LONG_NS;
            assertFalse(agrees(voter));
            runFor(voter, LeaseTimes.DEFAULT.promiseNs());
            assertTrue(agrees(voter), "the master stayed silent");
        }
    }

    private boolean agrees(Voter voter) {
        voter.receive(LEADER, new VoteRequest(List.of(new GroupVoteRequest(GROUP, VERSION))));
        return ((VoteResponse) sent.getLast()).votes().getFirst().hasAgreed();
    }

    private void runFor(Voter voter, long durationNs) {
        long endNs = nowNs + durationNs;
        while (nowNs < endNs) {
            nowNs += VoterOptions.TICK_NS;
            voter.tick();
        }
    }

    private int countHeartbeatResponses(Voter voter) {
        sent.clear();
        ReplicaHeartbeat heartbeat =
                new ReplicaHeartbeat(GROUP, 1, REPORT, TERM, VERSION, LogEnd.EMPTY, Map.of(), 0);
        voter.receive(MASTER, new HeartbeatRequest(1, 1, List.of(heartbeat)));
        int responses = sent.size();
        sent.clear();
        return responses;
    }

    private Voter startVoter(ControllerDatabase database) {
        VoterOptions options =
                new VoterOptions(
                        List.of(VOTER, LEADER, new NodeId("v3")), LeaseTimes.DEFAULT, Map.of());
        VoterPorts ports =
                new VoterPorts() {
                    @Override
                    public void send(NodeId to, Message message) {
                        sent.add(message);
                    }

                    @Override
                    public void propose(ControllerCommand command) {
                        throw new AssertionError("only the leader proposes");
                    }

                    @Override
                    public NodeId leader() {
                        return LEADER;
                    }

                    @Override
                    public void storeAgreements(Map<GroupName, Long> agreed) {
                        database.storeAgreements(agreed);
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
                        return Set.of();
                    }

                    @Override
                    public Membership membership() {
                        throw new AssertionError("only the leader uses the membership");
                    }

                    @Override
                    public long wallMs() {
                        return 0;
                    }

                    @Override
                    public long nowNs() {
                        return nowNs;
                    }
                };
        return new Voter(new RaftMember(VOTER, 0), options, ports, STATE, database.agreed());
    }
}
