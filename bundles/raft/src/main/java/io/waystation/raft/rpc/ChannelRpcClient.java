package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * SOFAJRaft's RPC client, which sends requests over the {@link GroupChannel} from the {@link
 * MemberOptions}.
 */
final class ChannelRpcClient implements RpcClient {
    private @Nullable ReplicatorGroup replicators;
    private volatile @Nullable GroupChannel channel;

    @Override
    public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
        replicators = replicatorGroup;
    }

    @Override
    public boolean init(RpcOptions options) {
        GroupChannel opened = ((MemberOptions) options).channel();
        channel = opened;
        ReplicatorGroup registered = replicators;
        if (registered != null) {
            opened.setReplicators(registered);
        }
        return true;
    }

    @Override
    public void shutdown() {
        channel = null;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        GroupChannel open = channel;
        return open != null && open.isConnected(PeerIds.node(endpoint));
    }

    /** Ignores {@code createIfAbsent}, because the transport connects automatically. */
    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        return checkConnection(endpoint);
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        // The connection is shared with other groups, so it stays open.
    }

    @Override
    public Object invokeSync(
            Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs)
            throws InterruptedException, RemotingException {
        CompletableFuture<Object> response = new CompletableFuture<>();
        invokeAsync(
                endpoint,
                request,
                context,
                new InvokeCallback() {
                    @Override
                    public void complete(Object result, Throwable failure) {
                        if (failure == null) {
                            response.complete(result);
                        } else {
                            response.completeExceptionally(failure);
                        }
                    }
                },
                timeoutMs);
        try {
            return response.get();
        } catch (ExecutionException failed) {
            throw new RemotingException(failed.getCause());
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMs)
            throws RemotingException {
        GroupChannel open = channel;
        if (open == null) {
            throw new RemotingException("closed");
        }
        open.call(PeerIds.node(endpoint), (Message) request, callback, timeoutMs);
    }
}
