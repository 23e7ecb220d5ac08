package io.waystation.internal.transport;

import io.waystation.internal.tls.NodeTls;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.env.NodeClock;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * This node's connections to the other nodes, one per node, shared by all channels. A standalone
 * node has a transport without peers. Thread-safe.
 */
@ProviderType
public interface NodeTransport {
    /** The default and minimum of {@link #failureDetectionMs}. */
    int DEFAULT_FAILURE_DETECTION_MS = 500;

    NodeId self();

    /** Returns the currently known nodes, including this one. */
    Set<NodeId> nodes();

    /** Returns a node's {@code host:port}, or an empty string if it is unknown. */
    String address(NodeId node);

    /** Returns how often a node has been replaced by another machine. Non-blocking. */
    int generation(NodeId node);

    /** Returns whether this node has a connection to another. */
    boolean isConnected(NodeId node);

    /**
     * Opens this node's end of a channel. Messages for a channel that is not open are dropped.
     *
     * @param name the channel's name, of 1 to 120 characters; it must be the same on every node
     * @throws io.waystation.spi.WaystationException {@code ERROR} if the channel is already open
     */
    NodeChannel open(String name, ChannelListener listener);

    /**
     * Like {@link #open}, for a channel that carries secrets. Even without TLS, its messages are
     * encrypted.
     */
    NodeChannel openConfidential(String name, ChannelListener listener);

    /** Returns the active feature level and the id of this node's cluster. */
    ClusterFeatures features();

    /**
     * Returns the clock for timers and expiry. In a cluster of three or more nodes, its wall time
     * follows the majority if this machine's clock is wrong.
     */
    NodeClock clock();

    /**
     * Returns {@code cluster.failureDetectionMs}: how long a master may be silent before it is
     * replaced. It changes at run time, and is the default until the controller has responded, so
     * safety must not depend on it. Non-blocking.
     */
    int failureDetectionMs();

    /** Returns the means to change the cluster secret, or empty if this transport has no port. */
    Optional<ClusterSecret> secret();

    /**
     * Returns the cluster secrets that a peer may prove, starting with the one that this node
     * proves. There are several only during a rotation. An empty string stands for no secret.
     * Non-blocking.
     */
    List<String> acceptedSecrets();

    /** Returns this node's TLS service. */
    NodeTls tls();

    /**
     * Returns whether this node has refused an authenticated peer because it belongs to the given
     * other cluster. Only the latest refusal of each peer counts. Non-blocking.
     */
    boolean hasRefusedCluster(ClusterId other);
}
