package io.waystation.transport.features;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tracks the feature level that each connected peer reported in the transport handshake, and
 * disconnects peers below the required level. Thread-safe.
 */
public final class PeerLevels {

    private final Map<NodeId, Connection> connections = new ConcurrentHashMap<>();
    private final Supplier<FeatureLevel> required;
    private volatile FeatureLevel minimum = FeatureLevel.V1;

    /**
     * A peer's connection. The identity of its close action distinguishes it from a connection that
     * it replaced.
     */
    private record Connection(FeatureLevel supported, Runnable close) {}

    /**
     * Creates an empty registry.
     *
     * @param required supplies the feature level that peers must support
     */
    public PeerLevels(Supplier<FeatureLevel> required) {
        this.required = required;
    }

    /** Returns the feature level that a peer must support to connect. */
    public FeatureLevel required() {
        FeatureLevel level = required.get();
        return level.isAtLeast(minimum) ? level : minimum;
    }

    /**
     * Disconnects the peers that do not support the given feature level, and rejects them from now
     * on. Call it before this node uses that level.
     */
    void raiseTo(FeatureLevel level) {
        minimum = level;
        connections.values().stream()
                .filter(connection -> !connection.supported().isAtLeast(level))
                .forEach(connection -> connection.close().run());
    }

    /**
     * Records the highest feature level that a connected peer supports.
     *
     * @param close closes the connection; blocks until it is closed, except on the I/O thread
     * @return the action to run when the connection closes
     */
    public Runnable connected(NodeId peer, FeatureLevel supported, Runnable close) {
        Connection connection = new Connection(supported, close);
        connections.put(peer, connection);
        if (!supported.isAtLeast(required())) {
            // The required level was raised during the handshake, and this peer does not support
            // it.
            close.run();
        }
        return () -> connections.remove(peer, connection);
    }

    /** Closes the connection to a peer, if there is one. */
    void disconnect(NodeId peer) {
        Connection connection = connections.get(peer);
        if (connection != null) {
            connection.close().run();
        }
    }

    Map<NodeId, FeatureLevel> supported() {
        Map<NodeId, FeatureLevel> levels = new TreeMap<>();
        connections.forEach((peer, connection) -> levels.put(peer, connection.supported()));
        return levels;
    }
}
