package io.waystation.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.junit.jupiter.api.Test;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Tests the vote of a restarted member whose peers are n2 and n3. All logs end in term 1. */
class VoteGateTest {
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final long WAIT_MS = 1_000;

    private long nowMs;
    private final VoteGate gate = gate(true);

    @Test
    void votesOnlyForTheLongestLogOnceAllHaveReported() {
        assertFalse(votesFor(N2, 10));
        assertTrue(votesFor(N3, 20));
        assertFalse(votesFor(N2, 10));
        assertFalse(countsOwnVote(N2, 15));
    }

    @Test
    void countsItsOwnVoteWhenNoLogIsLonger() {
        assertFalse(countsOwnVote(N2, 10));
        assertTrue(countsOwnVote(N3, 10));
    }

    @Test
    void doesNotWaitForANodeWithoutThatMember() {
        ErrorResponse unknown =
                ErrorResponse.newBuilder().setErrorCode(RaftError.ENOENT.getNumber()).build();
        gate.screenResponse(N3, request(2, 10), unknown);

        assertTrue(votesFor(N2, 10));
    }

    @Test
    void doesNotWaitForANodeThatReportsAnEmptyDisk() {
        assertFalse(votesFor(N2, 10));
        gate.reportEmpty(N3);

        assertTrue(votesFor(N2, 10));
    }

    @Test
    void votesImmediatelyForCandidateWithCommittedEntries() {
        gate.onLeaderRequest(
                AppendEntriesRequest.newBuilder()
                        .setGroupId("g")
                        .setServerId("n3")
                        .setPeerId("n1")
                        .setTerm(1)
                        .setPrevLogIndex(0)
                        .setPrevLogTerm(0)
                        .setCommittedIndex(20)
                        .build());

        assertFalse(votesFor(N2, 19));
        assertTrue(votesFor(N2, 20));
    }

    @Test
    void afterTheWaitVotesOnlyBeyondTheSkippedTerms() {
        nowMs = 10 * WAIT_MS;
        assertFalse(votesFor(N2, 10), "the wait begins when a quorum is possible");
        nowMs += WAIT_MS - 1;
        assertFalse(votesFor(N2, 10));
        assertEquals(Set.of(), gate.missing(node -> false));
        nowMs++;

        long skipped = Objects.requireNonNull(gate.screenRequest(N2, request(2, 10))).getTerm();

        assertTrue(new Term(skipped).hasSkippedSince(new Term(2)));
        assertEquals(null, gate.screenRequest(N2, request(skipped + 1, 10)));
        assertEquals(Set.of(N3), gate.missing(node -> false));
        assertEquals(Set.of(), gate.missing(N3::equals));
    }

    @Test
    void aNewMemberVotesAtOnce() {
        assertEquals(null, gate(false).screenRequest(N2, request(2, 10)));
    }

    private VoteGate gate(boolean isRestart) {
        VoteGate started =
                new VoteGate("g", isRestart, WAIT_MS, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
        started.start(() -> Set.of(N2, N3));
        return started;
    }

    private boolean votesFor(NodeId candidate, long lastIndex) {
        return gate.screenRequest(candidate, request(2, lastIndex)) == null;
    }

    private boolean countsOwnVote(NodeId grantedBy, long ownLastIndex) {
        RequestVoteResponse granted =
                RequestVoteResponse.newBuilder().setTerm(1).setGranted(true).build();
        return gate.screenResponse(grantedBy, request(2, ownLastIndex), granted).equals(granted);
    }

    private static RequestVoteRequest request(long term, long lastIndex) {
        return RequestVoteRequest.newBuilder()
                .setGroupId("g")
                .setServerId("candidate")
                .setPeerId("voter")
                .setPreVote(true)
                .setTerm(term)
                .setLastLogTerm(1)
                .setLastLogIndex(lastIndex)
                .build();
    }
}
