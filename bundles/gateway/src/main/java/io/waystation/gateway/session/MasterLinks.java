package io.waystation.gateway.session;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One session's connections to masters, opened on first use. Confined to its connection's thread.
 */
final class MasterLinks {
    private static final long CHECK_LINKS_NS = TimeUnit.SECONDS.toNanos(1);

    private final Caller caller;
    private final Routes routes;
    private final Membership membership;
    private final MasterLink.Setup setup;
    private final Map<GroupName, MasterLink> links = new HashMap<>();
    private long checkLinksNs = System.nanoTime();
    private boolean isClosed;

    MasterLinks(
            NodeView node, Caller caller, Identity identity, Routes routes, Membership membership) {
        this.caller = caller;
        this.routes = routes;
        this.membership = membership;
        setup = new MasterLink.Setup(node, caller, identity, membership);
    }

    Caller caller() {
        return caller;
    }

    Routes routes() {
        return routes;
    }

    Membership membership() {
        return membership;
    }

    boolean isClosed() {
        return isClosed;
    }

    /**
     * Returns the link to a group's master.
     *
     * @throws ProtocolException {@code UNAVAILABLE} during an election
     */
    MasterLink to(GroupName group) {
        BrokerRoute master = routes.master(group);
        if (master == null) {
            throw new ProtocolException(
                    Reason.UNAVAILABLE, "broker group " + group + " has no master");
        }
        MasterLink link = links.get(group);
        if (link == null || link.isLost() || !link.address().equals(master.address())) {
            if (link != null) {
                link.retire();
            }
            link = new MasterLink(setup, group, master.address());
            links.put(group, link);
        }
        return link;
    }

    void tick(long nowNs) {
        membership.expire(nowNs);
        for (GroupName group : List.copyOf(links.keySet())) {
            MasterLink link = links.get(group);
            BrokerRoute master = routes.master(group);
            if (link == null) {
                continue;
            }
            if (link.isLost() || (master != null && !link.address().equals(master.address()))) {
                // A frozen or partitioned master does not close its connections.
                links.remove(group);
                link.retire();
            } else {
                link.report(nowNs);
            }
        }
        if (nowNs - checkLinksNs >= 0) {
            checkLinksNs = nowNs + CHECK_LINKS_NS;
            connectForMembership();
        }
    }

    /** Connects to each master that may have a transaction check or a message for the client. */
    void connectForMembership() {
        for (String topic : membership.standingTopics()) {
            for (GroupName group : routes.known(topic).keySet()) {
                if (!isClosed && !links.containsKey(group) && routes.master(group) != null) {
                    MasterLink _ = to(group);
                }
            }
        }
    }

    void close() {
        isClosed = true;
        List<MasterLink> all = List.copyOf(links.values());
        links.clear();
        all.forEach(MasterLink::close);
    }
}
