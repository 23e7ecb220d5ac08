package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.Message;

import io.waystation.raft.storage.OwnedFrames;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Rewrites a leader's AppendEntries requests if they refer to trimmed frames. A follower that needs
 * those frames cannot catch up from the log, so it is sent a snapshot request instead. Thread-safe.
 */
final class TrimmedRequests {
    /** The id of the last snapshot request sent to each member. */
    private final Map<String, Long> snapshotRequestIds = new ConcurrentHashMap<>();

    /**
     * Returns the request to send. An AppendEntries request that needs frames already trimmed from
     * the log is replaced with an InstallSnapshot request, unless it is a heartbeat.
     *
     * @param isInFlight tests whether the request with a given id is still in flight
     * @return null if the request must be dropped. SOFAJRaft pipelines requests, but a follower
     *     cannot use further entries while an InstallSnapshot request to it is in flight
     */
    @Nullable Message replace(long requestId, Message request, LongPredicate isInFlight) {
        if (!(request instanceof AppendEntriesRequest append)) {
            return request;
        }
        boolean needsTrimmed = needsTrimmed(append);
        if (append.getEntriesCount() == 0) {
            // Heartbeats must still be sent, so keep the request and only clear its reference to
            // the trimmed previous entry.
            return needsTrimmed
                    ? append.toBuilder().setPrevLogIndex(0).setPrevLogTerm(0).build()
                    : append;
        }
        if (isInFlight.test(snapshotRequestIds.getOrDefault(append.getPeerId(), 0L))) {
            return null;
        }
        if (!needsTrimmed) {
            return append;
        }
        snapshotRequestIds.put(append.getPeerId(), requestId);
        return snapshot(append);
    }

    private static boolean needsTrimmed(AppendEntriesRequest request) {
        return request.getPrevLogTerm() == OwnedFrames.TRIMMED_TERM
                || request.getEntriesList().stream()
                        .anyMatch(entry -> entry.getTerm() == OwnedFrames.TRIMMED_TERM);
    }

    private static InstallSnapshotRequest snapshot(AppendEntriesRequest request) {
        return InstallSnapshotRequest.newBuilder()
                .setGroupId(request.getGroupId())
                .setServerId(request.getServerId())
                .setPeerId(request.getPeerId())
                .setTerm(request.getTerm())
                .setMeta(
                        SnapshotMeta.newBuilder()
                                .setLastIncludedIndex(request.getPrevLogIndex() + 1)
                                .setLastIncludedTerm(request.getTerm()))
                .setUri("")
                .build();
    }
}
