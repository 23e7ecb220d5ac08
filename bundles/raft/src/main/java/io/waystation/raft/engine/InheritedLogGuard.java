package io.waystation.raft.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

import io.waystation.raft.RaftLogListener;
import io.waystation.raft.rpc.LogOwner;
import io.waystation.raft.storage.FrameOwner;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

/**
 * Detects that an unclean election, held before this Raft group began, discarded frames that this
 * member has applied. Raft assumes that applied entries never conflict: SOFAJRaft would acknowledge
 * the leader's without storing them. The member's frames are quarantined and it is rebuilt instead.
 * Thread-safe.
 */
final class InheritedLogGuard implements LogOwner {
    private static final long NO_CONFLICT = -1;

    private final MessageLog log;
    private final FrameOwner frames;
    private final RaftLogListener listener;
    private volatile boolean isQuarantined;

    InheritedLogGuard(MessageLog log, FrameOwner frames, RaftLogListener listener) {
        this.log = log;
        this.frames = frames;
        this.listener = listener;
    }

    @Override
    public void behind(NodeId leader) {
        listener.behind(leader);
    }

    @Override
    public boolean admits(NodeId leader, AppendEntriesRequest request) {
        long conflict = firstConflict(request);
        if (conflict == NO_CONFLICT) {
            return true;
        }
        try {
            if (!isQuarantined) {
                listener.cutting(conflict - 1);
                isQuarantined = true;
            }
            listener.behind(leader);
        } catch (WaystationException e) {
            // A full quarantine logs its own error, and the leader repeats the request.
            if (e.category() != Category.RETRY) {
                listener.failed(e);
            }
        }
        return false;
    }

    private long firstConflict(AppendEntriesRequest request) {
        long previous = request.getPrevLogIndex();
        long applied = log.appliedIndex();
        long first = frames.firstIndex();
        boolean overlapsApplied = previous < applied && request.getEntriesCount() > 0;
        if (!overlapsApplied && (previous != first || first > applied)) {
            return NO_CONFLICT;
        }
        if (conflicts(previous, request.getPrevLogTerm())) {
            // The leader steps back to the last common frame, if the log still has one.
            return previous == first ? first : NO_CONFLICT;
        }
        for (int i = 0; i < request.getEntriesCount() && previous + i < applied; i++) {
            if (conflicts(previous + 1 + i, request.getEntries(i).getTerm())) {
                return previous + 1 + i;
            }
        }
        return NO_CONFLICT;
    }

    private boolean conflicts(long index, long leaderTerm) {
        LogFrame own = log.read(index);
        return own != null && frames.isOlder(own) && own.term().value() != leaderTerm;
    }
}
