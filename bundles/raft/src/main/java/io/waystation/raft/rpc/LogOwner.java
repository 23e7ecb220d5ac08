package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

import io.waystation.spi.NodeId;

/**
 * The owner of a log that is rebuilt from a copy instead of from Raft snapshots. Called on worker
 * threads.
 */
public interface LogOwner {
    /** Called repeatedly while the leader no longer has the entries that this member needs. */
    void rebuildRequired(NodeId leader);

    /**
     * Returns whether SOFAJRaft may process a request; otherwise it gets no response. May block.
     */
    boolean admits(NodeId leader, AppendEntriesRequest request);
}
