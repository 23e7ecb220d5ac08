package io.waystation.spi.transport;

import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.tls.NodeTls;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;

/**
 * This node's connections to the other nodes of its cluster, one to each, shared by all channels. A
 * node that is alone has one, too: nobody is ever reached through it. Thread-safe.
 */
@ProviderType
public interface NodeTransport {

    NodeId self();

    /**
     * All nodes of the cluster that are known here, this one among them; more when one is heard of.
     */
    Set<NodeId> nodes();

    /** Where a node is called, {@code host:port}; empty where that is not known. */
    default String address(NodeId node) {
        return "";
    }

    /**
     * Opens this node's end of a channel. What comes for a channel that is not open here is
     * dropped.
     *
     * @param name the same on every node; 1 to 120 characters. One end at a time is open
     * @throws io.waystation.spi.WaystationException {@code ERROR} when it is open already
     */
    NodeChannel open(String name, ChannelListener listener);

    /** Returns the active feature level and the id of this node's cluster. */
    default ClusterFeatures features() {
        return ClusterFeatures.latest();
    }

    /** Returns this node's TLS service. */
    default NodeTls tls() {
        return NodeTls.disabled();
    }
}
