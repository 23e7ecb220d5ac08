package io.waystation.gateway.port;

import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.wire.message.Names;

import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Detects that other nodes are more likely to serve a client than this one. Its ports must then
 * close, because a client tries its next address only if it cannot connect. Thread-safe.
 */
public final class Isolation {
    /** Longer than an election, through which the node holds its clients' calls. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    private final RouteRegistry routes;
    private final NodeTransport transport;

    private volatile long servingNs = System.nanoTime();

    public Isolation(RouteRegistry routes, NodeTransport transport) {
        this.routes = routes;
        this.transport = transport;
    }

    /**
     * Returns whether the site is isolated, or this node has long reached neither a master nor a
     * majority of the nodes. Call it regularly.
     */
    boolean isIsolated() {
        long nowNs = System.nanoTime();
        if (reachesMajority() || reachesMaster()) {
            servingNs = nowNs;
        }
        return routes.isIsolated() || nowNs - servingNs > GRACE_NS;
    }

    private boolean reachesMajority() {
        Set<NodeId> nodes = transport.nodes();
        return 2 * nodes.stream().filter(this::reaches).count() > nodes.size();
    }

    /**
     * Every master publishes the trace topic, which therefore names all groups. A route alone is
     * not enough, because a partitioned name server keeps its routes.
     */
    private boolean reachesMaster() {
        return routes.queues(Names.TRACE_TOPIC).keySet().stream()
                .flatMap(group -> routes.replicas(group).stream())
                .anyMatch(replica -> replica.brokerId() == 0 && reaches(replica.node()));
    }

    private boolean reaches(NodeId node) {
        return node.equals(transport.self()) || transport.isConnected(node);
    }
}
