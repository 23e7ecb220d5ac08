package io.waystation.internal.transport;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The transport of a standalone node. It has no port, no thread and no peers. */
public class StandaloneTransport extends BareTransport {
    private final NodeId self;
    private final Set<String> open = ConcurrentHashMap.newKeySet();

    public StandaloneTransport(NodeId self) {
        this.self = self;
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public Set<NodeId> nodes() {
        return Set.of(self);
    }

    @Override
    public NodeChannel open(String name, ChannelListener listener) {
        Check.input(open.add(name), "channel %s is open already", name);
        return new NodeChannel() {
            @Override
            public boolean send(NodeId to, ByteBuffer message) {
                return false;
            }

            @Override
            public boolean isConnected(NodeId node) {
                return false;
            }

            @Override
            public void close() {
                open.remove(name);
            }
        };
    }

    @Override
    public String address(NodeId node) {
        return "";
    }

    @Override
    public boolean isConnected(NodeId node) {
        return false;
    }

    @Override
    public NodeChannel openConfidential(String name, ChannelListener listener) {
        return open(name, listener);
    }

    @Override
    public int failureDetectionMs() {
        return DEFAULT_FAILURE_DETECTION_MS;
    }

    @Override
    public Optional<ClusterSecret> secret() {
        return Optional.empty();
    }

    @Override
    public List<String> acceptedSecrets() {
        return List.of("");
    }
}
