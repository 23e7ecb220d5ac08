package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.rpc.Connection;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The attributes that SOFAJRaft's processors attach to a peer's connection. They are discarded when
 * the peer disconnects.
 */
final class PeerConnection implements Connection {
    private final ConcurrentMap<String, Object> attributes = new ConcurrentHashMap<>();

    @Override
    public @Nullable Object getAttribute(String key) {
        return attributes.get(key);
    }

    @Override
    public void setAttribute(String key, Object value) {
        attributes.put(key, value);
    }

    @Override
    public @Nullable Object setAttributeIfAbsent(String key, Object value) {
        return attributes.putIfAbsent(key, value);
    }

    /**
     * Does nothing, because the connection belongs to the node and not to this group. Pending
     * requests time out.
     */
    @Override
    public void close() {
        // Nothing to close.
    }
}
