package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

import io.waystation.spi.NodeId;

/**
 * Callbacks to the component that owns a Raft member's log. A member with an externally owned log
 * cannot catch up from Raft snapshots, and is rebuilt from a copy of another member's log instead.
 * Called on worker threads.
 */
public interface LogOwner {
    /** Called repeatedly while the leader no longer has the entries that this member needs. */
    void rebuildRequired(NodeId leader);

    /**
     * Returns whether SOFAJRaft may process a leader's AppendEntries request. If not, the request
     * is dropped without a response. May block.
     */
    boolean admits(NodeId leader, AppendEntriesRequest request);
}
