package io.waystation.transport.features;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tracks the feature level that each connected peer reported in the transport handshake, and
 * disconnects peers below the required level. Thread-safe.
 */
public final class PeerLevels {

    private final Map<NodeId, Connection> connections = new ConcurrentHashMap<>();
    private final Supplier<FeatureLevel> required;
    private volatile FeatureLevel minimum = FeatureLevel.BASE;
    private volatile @Nullable NodeId refused;

    /**
     * A peer's connection. The identity of its actions distinguishes it from a connection that it
     * replaced.
     *
     * @param supported the highest feature level that the peer supports
     * @param close closes the connection; blocks until it is closed, except on the I/O thread
     * @param admit connects the channels that wait until the peer's active level is known
     * @param refuse logs a reason and closes the connection
     */
    public record Connection(
            FeatureLevel supported, Runnable close, Runnable admit, Consumer<String> refuse) {}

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
     * Checks the level that an authenticated peer supports.
     *
     * @return the reason for refusing the peer, or empty to accept it
     */
    public Optional<String> check(NodeId peer, FeatureLevel supported) {
        FeatureLevel level = required();
        if (supported.isAtLeast(level)) {
            return Optional.empty();
        }
        refused = peer;
        return Optional.of(
                supported.isAtLeast(FeatureLevel.BASE)
                        ? "(node %s) runs an older release that supports feature level %s, but this node requires level %s: upgrade that node"
                                .formatted(peer, supported, level)
                        : "(node %s) runs a release before 1.2.0, and is refused. %s"
                                .formatted(peer, FeatureLevel.WAYS_FORWARD));
    }

    /** Returns the last peer that {@link #check} has refused. */
    Optional<NodeId> lastRefused() {
        return Optional.ofNullable(refused);
    }

    /**
     * Admits or refuses a peer by the level that it has announced. Call it on the I/O thread.
     *
     * @return whether the peer is admitted
     */
    boolean admit(NodeId peer, FeatureLevel announced) {
        Connection connection = connections.get(peer);
        if (connection == null) {
            return false;
        }
        if (announced.isAtLeast(FeatureLevel.BASE)) {
            connection.admit().run();
            return true;
        }
        connection
                .refuse()
                .accept(
                        "(node %s) is still at feature level %s, and is refused. %s"
                                .formatted(peer, announced, FeatureLevel.WAYS_FORWARD));
        return false;
    }

    /**
     * Records a connected peer.
     *
     * @return the action to run when the connection closes
     */
    public Runnable connected(NodeId peer, Connection connection) {
        connections.put(peer, connection);
        if (!connection.supported().isAtLeast(required())) {
            // The required level was raised during the handshake, and this peer does not support
            // it.
            connection.close().run();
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
