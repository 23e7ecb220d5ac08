package io.waystation.transport;

import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.transport.features.ForeignCluster;

import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decides whether an authenticated peer may connect: it must not belong to another cluster or have
 * been replaced, and no other process may be running under its node id. Thread-safe; blocks only to
 * store a replacement.
 */
final class Admission {
    private static final String DUPLICATE_NODE = "DUPLICATE_NODE";

    /**
     * How long the alarm about a duplicate node id stays active. It expires on a timer because the
     * rejected process stops immediately, so no later event could clear it.
     */
    private static final long DUPLICATE_ALARM_MS = TimeUnit.MINUTES.toMillis(10);

    private final NodeId self;
    private final Supplier<Optional<ClusterId>> confirmedId;
    private final ReplicaAlarms alarms;
    private final Generations generations;
    private final Map<NodeId, String> refusedClusters = new ConcurrentHashMap<>();
    private final long incarnation = new SecureRandom().nextLong();
    private final long startedNs = System.nanoTime();
    private final CompletableFuture<String> duplicate = new CompletableFuture<>();

    /**
     * Creates the admission check.
     *
     * @param confirmedId supplies this node's cluster id, once the cluster has confirmed it
     */
    Admission(
            NodeId self,
            Supplier<Optional<ClusterId>> confirmedId,
            Generations generations,
            ReplicaAlarms alarms) {
        this.self = self;
        this.confirmedId = confirmedId;
        this.alarms = alarms;
        this.generations = generations;
        stopIfReplaced();
    }

    /**
     * Returns a future that completes with an error message if this process must stop because
     * another process is using its node id.
     */
    CompletableFuture<String> duplicate() {
        return duplicate;
    }

    Greeting greeting(int port, boolean isProbe) {
        long uptimeMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs);
        return new Greeting(
                incarnation,
                uptimeMs,
                port,
                isProbe,
                ownId(),
                generations.own(),
                generations.all());
    }

    /**
     * Checks the peer's cluster id. If it differs from this node's, raises an alarm and returns the
     * reason for the rejection.
     */
    Optional<String> rejectionReason(NodeId peer, Greeting greeting) {
        String own = ownId();
        String other = greeting.clusterId();
        if (own.isEmpty() || other.isEmpty() || own.equals(other)) {
            if (!own.isEmpty() && own.equals(other) && refusedClusters.remove(peer) != null) {
                // The peer has switched to this cluster, as each node does during a restore.
                alarms.clear(ForeignCluster.ALARM, peer.value());
            }
            return Optional.empty();
        }
        refusedClusters.put(peer, other);
        new ForeignCluster(self, own, peer, other).raise(alarms, true);
        return Optional.of("(node " + peer + ") belongs to another cluster, " + other);
    }

    /**
     * Adopts the replacements that a peer of this cluster knows. Returns the reason for rejecting
     * the connection if either end has been replaced.
     *
     * @param disconnect closes the connection to a node whose replacement was not known before
     */
    Optional<String> checkGenerations(NodeId peer, Greeting greeting, Consumer<NodeId> disconnect) {
        generations.raise(greeting.replaced()).forEach(disconnect);
        if (stopIfReplaced()) {
            return Optional.of("cannot be admitted, because this node was replaced");
        }
        if (greeting.generation() >= generations.of(peer)) {
            return Optional.empty();
        }
        alarms.raise(
                new ReplicaAlarm(
                        DUPLICATE_NODE,
                        peer.value(),
                        0,
                        "The former machine of node %s, which was replaced, has returned and was refused. Run 'waystation node reset --standalone' on it."
                                .formatted(peer)),
                DUPLICATE_ALARM_MS);
        return Optional.of("(node " + peer + ") was replaced by another machine");
    }

    /** Records that two nodes are connected, which excludes the earlier machines of both. */
    void connected(NodeId peer, int generation) {
        List<NodeId> _ = generations.raise(Map.of(self, generations.own(), peer, generation));
    }

    private boolean stopIfReplaced() {
        boolean isReplaced = generations.of(self) > generations.own();
        if (isReplaced) {
            duplicate.complete(
                    "Node %s was replaced by a machine with node.generation=%s, so this one stops. Its data is unchanged. To use this machine again, run 'waystation node reset --standalone'."
                            .formatted(self, generations.of(self)));
        }
        return isReplaced;
    }

    /** Raises an alarm because two processes are running under a peer's node id. */
    void refusedDuplicate(NodeId peer, PeerProcess connected, PeerProcess refused) {
        alarms.raise(
                new ReplicaAlarm(
                        DUPLICATE_NODE,
                        peer.value(),
                        0,
                        "Two processes claim to be node %s. The one at %s stays connected, and the one at %s was refused. Do not start a copy of a node; add a node with 'waystation join'."
                                .formatted(peer, connected.address(), refused.address())),
                DUPLICATE_ALARM_MS);
    }

    /**
     * Handles a peer's report that it is already connected to another process with this node's id.
     * This process shuts down, unless it is the older of the two and another peer has admitted it.
     *
     * <p>The older process is exempt because a peer that has just restarted may have connected to
     * the duplicate first. The duplicate shuts down when the peer that admitted this process
     * rejects it.
     */
    void refusedBy(NodeId peer, PeerProcess other, boolean isAdmittedElsewhere) {
        if (!isAdmittedElsewhere || other.startedNs() - startedNs <= 0) {
            duplicate.complete(
                    "Node %s is already running at %s, as node %s reports. This process is a duplicate and stops. To move the node, stop the other process first; to add a node, use 'waystation join' in a new home."
                            .formatted(self, other.address(), peer));
        }
    }

    boolean hasRefusedCluster(ClusterId other) {
        return refusedClusters.containsValue(other.value());
    }

    private String ownId() {
        return confirmedId.get().map(ClusterId::value).orElse("");
    }
}
