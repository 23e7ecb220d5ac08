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
 * Restricts the vote of a restarted member. Its disk may be an older copy that has forgotten
 * entries and votes, so its own log does not show what a candidate needs. It votes, also for
 * itself, only if one of these holds:
 *
 * <ol>
 *   <li>The candidate has what a leader had committed when this member first heard from one.
 *   <li>All other voters have reported their logs, and none is longer than the candidate's.
 *   <li>The wait for them is over. The election then {@linkplain Term#skip skips} terms, so that it
 *       prevails over any term that only the missing voters know.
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

    /** Null while the member is not running. Takes SOFAJRaft's lock: call it without this one. */
    private volatile @Nullable Supplier<Set<NodeId>> otherVoters;

    private volatile boolean isOpen;
    private volatile @Nullable LogId required;
    private volatile boolean isWaiting;

    private final Map<NodeId, LogId> reported = new HashMap<>();
    private final Set<NodeId> contacted = new HashSet<>();
    private final Set<NodeId> missing = new TreeSet<>();
    private long lastContactNs;

    /** After the wait, the term that an election must exceed; 0 before. */
    private long skippedTerm;

    /**
     * @param isRestart false for a new member, which has nothing to forget
     * @param waitMs how long to wait for missing voters after the last one has appeared
     * @param clockNs monotonic
     */
    public VoteGate(String group, boolean isRestart, long waitMs, LongSupplier clockNs) {
        this.group = group;
        this.isOpen = !isRestart;
        this.waitNs = TimeUnit.MILLISECONDS.toNanos(waitMs);
        this.clockNs = clockNs;
    }

    /** The member is running, and knows the other voters. */
    public void start(Supplier<Set<NodeId>> others) {
        otherVoters = others;
    }

    /** The member is about to stop. */
    public void stop() {
        otherVoters = null;
    }

    /**
     * Returns the voters that this member gave up waiting for and that have not connected since.
     */
    public synchronized Set<NodeId> missing(Predicate<NodeId> isConnected) {
        missing.removeIf(isConnected);
        return Set.copyOf(missing);
    }

    /** A node has reported that it has no log, so it is not awaited. */
    public synchronized void reportEmpty(NodeId node) {
        if (isWaiting) {
            reported.putIfAbsent(node, EMPTY);
        }
    }

    /** This member leads, so its log has every committed entry. */
    void leading() {
        if (!isOpen) {
            isOpen = true;
        }
    }

    /** Notes a leader's request. */
    void following(AppendEntriesRequest request) {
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

    /** Returns the refusal of another member's request, or null if SOFAJRaft may decide. */
    @Nullable RequestVoteResponse screenRequest(NodeId candidate, RequestVoteRequest request) {
        Supplier<Set<NodeId>> others = otherVoters;
        if (others == null) {
            // SOFAJRaft would deny that the member exists, which counts as an empty log.
            return refusal(0);
        }
        return isOpen || hasRequired(request)
                ? null
                : decide(others.get(), candidate, logOf(request), request);
    }

    /** Returns the response to this member's own pre-vote request that SOFAJRaft may count. */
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
        // A granted pre-vote shows that the voter's log is no longer than this one.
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
                        .allMatch(
                                node ->
                                        reported.getOrDefault(node, EMPTY).compareTo(candidate)
                                                <= 0);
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

    /** A candidate adopts the term if it is higher than its own. */
    private static RequestVoteResponse refusal(long term) {
        return RequestVoteResponse.newBuilder().setTerm(term).setGranted(false).build();
    }
}
