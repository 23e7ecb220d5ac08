package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;

import org.jspecify.annotations.Nullable;

/** Replaces SOFAJRaft's default RPC factory through its service loader. */
@SPI(priority = 1)
public final class ChannelRpcFactory implements RaftRpcFactory {

    /** Does nothing, because {@link MessageKind} lists all message types. */
    @Override
    public void registerProtobufSerializer(String className, Object... arguments) {
        // Nothing to register.
    }

    @Override
    public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
        return new ChannelRpcClient();
    }

    @Override
    public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
        throw new UnsupportedOperationException("Members have no port of their own");
    }
}
