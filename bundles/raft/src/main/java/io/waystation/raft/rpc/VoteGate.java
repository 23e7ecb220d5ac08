package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;

import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Restricts the vote of a restarted member. Its disk may be an outdated copy that lacks entries and
 * votes, so comparing a candidate's log with its own is not sufficient. The member votes for a
 * candidate, including itself, only if one of these conditions holds:
 *
 * <ol>
 *   <li>The candidate's log reaches the commit index reported by the first leader that contacted
 *       this member.
 *   <li>All other voters have reported their logs, and none is longer than the candidate's.
 *   <li>The wait for the other voters has timed out. The election then {@linkplain Term#skip skips}
 *       terms, so that its term exceeds any term that only the missing voters have seen.
 * </ol>
 *
 * <p>Members without a leader report their logs in their pre-vote requests, so no other message is
 * needed. Thread-safe.
 */
public final class VoteGate {
    private static final Logger LOG = LoggerFactory.getLogger(VoteGate.class);
    private static final LogId EMPTY = new LogId(0, 0);

    private final String group;
    private final long waitNs;
    private final LongSupplier clockNs;

    /**
     * Supplies the other voters; null while the member is not running. The supplier takes
     * SOFAJRaft's lock, so it must be called without holding this object's lock.
     */
    private volatile @Nullable Supplier<Set<NodeId>> otherVoters;

    private volatile boolean isOpen;
    private volatile @Nullable LogId required;
    private volatile boolean isWaiting;

    private final Map<NodeId, LogId> reported = new HashMap<>();
    private final Set<NodeId> contacted = new HashSet<>();
    private final Set<NodeId> missing = new TreeSet<>();
    private long lastContactNs;

    /**
     * The term that the next election must exceed, set when the wait for missing voters times out;
     * 0 until then.
     */
    private long skippedTerm;

    /**
     * Creates a vote gate for one member.
     *
     * @param isRestart whether the member is restarting; a new member cannot have lost any state,
     *     so its vote is not restricted
     * @param waitMs how long to wait for missing voters; the wait restarts on the first contact
     *     with each voter
     * @param clockNs a monotonic clock
     */
    public VoteGate(String group, boolean isRestart, long waitMs, LongSupplier clockNs) {
        this.group = group;
        this.isOpen = !isRestart;
        this.waitNs = TimeUnit.MILLISECONDS.toNanos(waitMs);
        this.clockNs = clockNs;
    }

    /** Activates the gate once the member is running and can supply the other voters. */
    public void start(Supplier<Set<NodeId>> others) {
        otherVoters = others;
    }

    /** Deactivates the gate before the member stops. All later vote requests are rejected. */
    public void stop() {
        otherVoters = null;
    }

    /**
     * Returns the voters that did not respond before this restarted member stopped waiting for
     * them, and that have not connected since.
     */
    public synchronized Set<NodeId> missing(Predicate<NodeId> isConnected) {
        missing.removeIf(isConnected);
        return Set.copyOf(missing);
    }

    /** Records that a node has no log, so that this member does not wait for it. */
    public synchronized void reportEmpty(NodeId node) {
        if (isWaiting) {
            reported.putIfAbsent(node, EMPTY);
        }
    }

    /**
     * Lifts the voting restriction because this member has become the leader, whose log has every
     * committed entry.
     */
    void onLeading() {
        if (!isOpen) {
            isOpen = true;
        }
    }

    /**
     * Handles an AppendEntries request from a leader, which ends the wait for the other voters. The
     * commit index of the first such request is recorded as the minimum that a candidate's log must
     * reach.
     */
    void onLeaderRequest(AppendEntriesRequest request) {
        if (required == null || isWaiting) {
            synchronized (this) {
                if (required == null) {
                    required = new LogId(request.getCommittedIndex(), request.getTerm());
                }
                isWaiting = false;
                reported.clear();
                contacted.clear();
                skippedTerm = 0;
            }
        }
    }

    /**
     * Checks another member's vote request. Returns a rejection if this member may not vote for
     * that candidate yet, or null to let SOFAJRaft process the request normally.
     */
    @Nullable RequestVoteResponse screenRequest(NodeId candidate, RequestVoteRequest request) {
        Supplier<Set<NodeId>> others = otherVoters;
        if (others == null) {
            // This member is not running, so reject the request here. SOFAJRaft would respond that
            // the member does not exist, and the candidate would count that as an empty log.
            return refusal(0);
        }
        return isOpen || hasRequired(request)
                ? null
                : decide(others.get(), candidate, logOf(request), request);
    }

    /**
     * Filters a response to this member's own pre-vote request. A granted vote is replaced with a
     * rejection if this member may not yet vote for itself.
     */
    Object screenResponse(NodeId voter, RequestVoteRequest request, Object response) {
        Supplier<Set<NodeId>> others = otherVoters;
        if (isOpen || hasRequired(request)) {
            isOpen = true;
            return response;
        }
        if (others == null) {
            return refusal(0);
        }
        RequestVoteResponse vote = response instanceof RequestVoteResponse cast ? cast : null;
        boolean isNoMember =
                response instanceof ErrorResponse error
                        && error.getErrorCode() == RaftError.ENOENT.getNumber();
        // A granted pre-vote implies that this member's log is at least as up to date as the
        // voter's.
        boolean isNotLonger = isNoMember || (vote != null && vote.getGranted());
        RequestVoteResponse refusal =
                decide(others.get(), voter, isNotLonger ? EMPTY : null, request);
        return refusal != null && vote != null && vote.getGranted() ? refusal : response;
    }

    private boolean hasRequired(RequestVoteRequest request) {
        LogId needed = required;
        return needed != null && logOf(request).compareTo(needed) >= 0;
    }

    private synchronized @Nullable RequestVoteResponse decide(
            Set<NodeId> others, NodeId peer, @Nullable LogId peerLog, RequestVoteRequest request) {
        long nowNs = clockNs.getAsLong();
        isWaiting = true;
        if (contacted.add(peer)) {
            lastContactNs = nowNs;
        }
        if (peerLog != null) {
            reported.merge(peer, peerLog, (old, now) -> now.equals(EMPTY) ? old : now);
        }
        LogId candidate = logOf(request);
        boolean isLongest =
                others.stream()
                        .allMatch(node ->
                                reported.getOrDefault(node, EMPTY).compareTo(candidate) <= 0);
        if (isLongest && reported.keySet().containsAll(others)) {
            return null;
        }
        if (nowNs - lastContactNs < waitNs) {
            return refusal(0);
        }
        if (skippedTerm == 0) {
            giveUp(others, request.getTerm());
        }
        return request.getTerm() > skippedTerm ? null : refusal(skippedTerm);
    }

    private void giveUp(Set<NodeId> others, long term) {
        skippedTerm = new Term(term).skip(System.currentTimeMillis()).value();
        others.stream().filter(node -> !contacted.contains(node)).forEach(missing::add);
        LOG.warn(
                "Raft group {}: no leader was elected within controller.recoveryWaitMs after a"
                        + " restart. This member now votes without the logs of {}",
                group,
                missing);
    }

    private static LogId logOf(RequestVoteRequest request) {
        return new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    }

    /**
     * Creates a response that rejects a vote request. The candidate adopts the given term if it is
     * higher than its own.
     */
    private static RequestVoteResponse refusal(long term) {
        return RequestVoteResponse.newBuilder().setTerm(term).setGranted(false).build();
    }
}
