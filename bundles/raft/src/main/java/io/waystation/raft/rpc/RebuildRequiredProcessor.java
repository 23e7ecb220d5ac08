package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.google.protobuf.Message;

import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Handles snapshot requests on a member whose log has an external owner and which cannot install
 * snapshots. It notifies the owner that a rebuild is required. It sends no response, so the leader
 * retries after the request times out.
 */
final class RebuildRequiredProcessor extends InstallSnapshotRequestProcessor {
    private final Consumer<NodeId> onRebuildRequired;

    /**
     * Creates a processor.
     *
     * @param onRebuildRequired called on a worker thread with the leader's id
     */
    RebuildRequiredProcessor(Executor workers, Consumer<NodeId> onRebuildRequired) {
        super(workers);
        this.onRebuildRequired = onRebuildRequired;
    }

    @Override
    public @Nullable Message processRequest0(
            RaftServerService member, InstallSnapshotRequest request, RpcRequestClosure done) {
        PeerId leader = ((Node) member).getLeaderId();
        if (leader != null && leader.equals(PeerId.parsePeer(request.getServerId()))) {
            onRebuildRequired.accept(PeerIds.node(leader));
        }
        return null;
    }
}
