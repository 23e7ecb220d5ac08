package io.waystation.internal.transport;

import io.waystation.internal.tls.NodeTls;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.env.NodeClock;

/**
 * Connections without the services that belong to the node as a whole: its feature level, cluster
 * clock, TLS and admission. The {@link NodeTransport} service wraps such a transport and supplies
 * them.
 */
public abstract class BareTransport implements NodeTransport {

    @Override
    public int generation(NodeId node) {
        return 0;
    }

    @Override
    public ClusterFeatures features() {
        return ClusterFeatures.latest();
    }

    @Override
    public NodeClock clock() {
        return NodeClock.machine();
    }

    @Override
    public NodeTls tls() {
        return NodeTls.disabled();
    }

    @Override
    public boolean hasRefusedCluster(ClusterId other) {
        return false;
    }
}
