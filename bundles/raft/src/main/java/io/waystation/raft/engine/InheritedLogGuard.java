package io.waystation.raft.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

import io.waystation.raft.RaftLogListener;
import io.waystation.raft.rpc.LogOwner;
import io.waystation.raft.storage.FrameOwner;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import java.util.function.LongSupplier;

/**
 * Detects that the leader's log is missing frames that this member has applied. This happens if an
 * unclean election discarded them before this Raft group started, or if the leader was elected by
 * members with stale disks.
 *
 * <p>Raft assumes that applied entries never conflict, so SOFAJRaft would acknowledge the leader's
 * entries without storing them. Instead, this guard notifies the listener, which quarantines the
 * conflicting frames and rebuilds the member. Thread-safe.
 */
final class InheritedLogGuard implements LogOwner {
    private static final long NO_CONFLICT = -1;

    private final MessageLog log;
    private final FrameOwner frames;
    private final LongSupplier committedIndex;
    private final RaftLogListener listener;
    private volatile boolean isQuarantined;

    /**
     * Creates a guard for a member's log.
     *
     * @param committedIndex supplies the last index that was reported as committed
     */
    InheritedLogGuard(
            MessageLog log,
            FrameOwner frames,
            LongSupplier committedIndex,
            RaftLogListener listener) {
        this.log = log;
        this.frames = frames;
        this.committedIndex = committedIndex;
        this.listener = listener;
    }

    @Override
    public void rebuildRequired(NodeId leader) {
        listener.rebuildRequired(leader);
    }

    @Override
    public boolean admits(NodeId leader, AppendEntriesRequest request) {
        long conflict = firstConflict(request);
        LogFrame own = conflict == NO_CONFLICT ? null : log.read(conflict);
        if (own == null) {
            return true;
        }
        try {
            if (conflict <= Math.max(log.appliedIndex(), committedIndex.getAsLong())) {
                rebuild(leader, own);
                return false;
            }
            if (new Term(request.getTerm()).hasSkippedSince(own.term())) {
                // The leader was elected without waiting for this member. The conflicting frames
                // may have been acknowledged, so let the listener preserve them.
                listener.beforeTruncate(conflict - 1);
            }
            return true;
        } catch (WaystationException e) {
            // RETRY means that the quarantine, which stores truncated frames, is full. That has
            // already been logged, and the leader will resend the request.
            if (e.category() != Category.RETRY) {
                listener.failed(e);
            }
            return false;
        }
    }

    private void rebuild(NodeId leader, LogFrame first) {
        if (!isQuarantined) {
            listener.beforeTruncate(first.index() - 1);
            isQuarantined = true;
            if (!frames.isInherited(first)) {
                listener.aheadOfLeader(leader);
            }
        }
        listener.rebuildRequired(leader);
    }

    private long firstConflict(AppendEntriesRequest request) {
        long previous = request.getPrevLogIndex();
        LogBounds bounds = log.bounds();
        long first = frames.firstIndex();
        boolean overlaps = previous < bounds.lastIndex() && request.getEntriesCount() > 0;
        // Ignore requests that do not overlap the local log or come from a deposed leader.
        // SOFAJRaft rejects a deposed leader's entries itself.
        if ((!overlaps && previous != first) || request.getTerm() <= bounds.lastTerm().value()) {
            return NO_CONFLICT;
        }
        if (conflicts(previous, request.getPrevLogTerm())) {
            // The terms differ at prevLogIndex. The leader will retry at earlier indexes until the
            // logs match, so report the conflict only if this log has no earlier frame.
            return previous == first ? first : NO_CONFLICT;
        }
        for (int i = 0; i < request.getEntriesCount() && previous + i < bounds.lastIndex(); i++) {
            if (conflicts(previous + 1 + i, request.getEntries(i).getTerm())) {
                return previous + 1 + i;
            }
        }
        return NO_CONFLICT;
    }

    private boolean conflicts(long index, long leaderTerm) {
        LogFrame own = log.read(index);
        return own != null && own.term().value() != leaderTerm;
    }
}
