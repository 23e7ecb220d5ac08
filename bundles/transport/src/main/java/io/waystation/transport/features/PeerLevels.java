package io.waystation.transport.features;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The result of version negotiation in the transport's handshake. Thread-safe. */
public final class PeerLevels {

    private final Map<NodeId, Connection> connections = new ConcurrentHashMap<>();
    private final Supplier<FeatureLevel> required;

    /** The token tells a peer's current connection from the one that it replaced. */
    private record Connection(FeatureLevel supported, Object token) {}

    /**
     * @param required supplies the level that peers must support
     */
    public PeerLevels(Supplier<FeatureLevel> required) {
        this.required = required;
    }

    /** Returns the level that a peer must support to connect. */
    public FeatureLevel required() {
        return required.get();
    }

    /**
     * Records the highest level that a connected peer supports.
     *
     * @return the action to run when the connection closes
     */
    public Runnable connected(NodeId peer, FeatureLevel supported) {
        Connection connection = new Connection(supported, new Object());
        connections.put(peer, connection);
        return () -> connections.remove(peer, connection);
    }

    Map<NodeId, FeatureLevel> supported() {
        Map<NodeId, FeatureLevel> levels = new TreeMap<>();
        connections.forEach((peer, connection) -> levels.put(peer, connection.supported()));
        return levels;
    }
}
