package io.waystation.broker.node;

import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.session.ClientProfile;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.NodeClock;

import java.util.concurrent.TimeUnit;

/**
 * Tells how long clients may still take a former master for the master, so that its port must stay
 * open (docs/design/clients.md#stopping-a-node). Thread-safe; never blocks.
 */
final class StaleRoutes {
    /** RocketMQ's clients refresh their routes every 30 s. The rest covers their next heartbeat. */
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(34);

    /** How long the master or the clients may be absent, as in an election or a reconnect. */
    private static final long ABSENCE_NS = TimeUnit.SECONDS.toNanos(3);

    private final GroupName group;
    private final RouteRegistry routes;
    private final BrokerPort port;
    private final ReplicaView replica;
    private final NodeClock clock;

    private long routedHereNs;
    private long masterSeenNs;
    private long clientSeenNs;

    StaleRoutes(GroupName group, NodeServices node, BrokerPort port, ReplicaView replica) {
        this.group = group;
        this.routes = node.routes();
        this.port = port;
        this.replica = replica;
        this.clock = node.environment().clock();
        routedHereNs = clock.monotonicNs() - REFRESH_NS;
        masterSeenNs = routedHereNs;
        clientSeenNs = routedHereNs;
    }

    /** Notes where the name servers send producers now. Call it at least once a second. */
    synchronized void observe() {
        long nowNs = clock.monotonicNs();
        if (replica.isMaster()) {
            masterSeenNs = nowNs;
        }
        for (BrokerRoute route : routes.replicas(group)) {
            if (route.brokerId() != BrokerOptions.Replicas.MASTER_ID) {
                continue;
            }
            if (route.address().equals(port.endpoint())) {
                routedHereNs = nowNs;
            } else {
                masterSeenNs = nowNs;
            }
        }
    }

    /**
     * Returns the time until the last stale route is refreshed. It is 0 without a successor to
     * forward to, and without a client that polls for routes.
     */
    synchronized long remainingNs() {
        observe();
        long nowNs = clock.monotonicNs();
        if (port.connections()
                .anyMatch(each -> !each.isRelayed() && ClientProfile.of(each).pollsRoutes())) {
            clientSeenNs = nowNs;
        }
        boolean isNeeded =
                !replica.isMaster()
                        && nowNs - masterSeenNs < ABSENCE_NS
                        && nowNs - clientSeenNs < ABSENCE_NS;
        return isNeeded ? Math.max(0, routedHereNs + REFRESH_NS - nowNs) : 0;
    }
}
