package io.waystation.broker.remoting.forward;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.NodeId;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tells a replica where the master of its group is. Thread-safe and non-blocking. */
final class MasterLocator {
    /** How long a new master may refuse writes while its slaves connect, and may lack clients. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(3);

    /** Covers the half second in which a load balancer notices a former master. */
    private static final long CUT_OFF_NS = TimeUnit.SECONDS.toNanos(2);

    private final BrokerContext context;
    private final SiteGate site;
    private volatile long settledNs;
    private volatile long cutOffNs;

    MasterLocator(BrokerContext context, SiteGate site) {
        this.context = context;
        this.site = site;
        settledNs = context.clock().monotonicNs();
        cutOffNs = settledNs;
    }

    /** Records that this replica has become the master. */
    void elected() {
        settledNs = context.clock().monotonicNs() + SETTLE_NS;
    }

    /** Records that this replica is no longer the master. */
    void deposed() {
        if (!context.routes()
                .publishedAddress(context.options().group())
                .equals(PublishedAddress.NONE)) {
            cutOffNs = context.clock().monotonicNs() + CUT_OFF_NS;
        }
    }

    /** Returns whether a load balancer is about to close its connections to this replica. */
    boolean isBeingCutOff() {
        return context.clock().monotonicNs() - cutOffNs < 0 && !isHere();
    }

    /** Returns whether this replica became the master within the last few seconds. */
    boolean isNewlyElected() {
        return context.clock().monotonicNs() - settledNs < 0;
    }

    /** Returns whether this replica is the master and no hand-over is in progress. */
    boolean isHere() {
        return context.replica().isMaster() && !context.replica().isHandingOver();
    }

    /** Returns whether another replica or site could be the master. */
    boolean hasCandidates() {
        return site.isStandby() || replicas().anyMatch(route -> !isOwn(route));
    }

    /**
     * Returns the master's {@code host:port}, or an empty string if it is unknown. After a failed
     * hand-over this is the replica's own address, at which the requests that waited arrive again.
     */
    String address() {
        boolean isHere = isHere();
        return replicas()
                .filter(route ->
                        route.brokerId() == BrokerOptions.Replicas.MASTER_ID
                                && isOwn(route) == isHere)
                .map(BrokerRoute::address)
                .findFirst()
                .orElse(site.fence().primaryAddress());
    }

    /** Returns why there is no {@link #address}. */
    Refusal absence() {
        return new Refusal(
                Refusal.Reason.NOT_MASTER,
                site.isStandby() ? site.refusal() : "the group has no master now");
    }

    /** Returns whether this replica may not serve reads, or would miss new messages. */
    boolean isNeededForReads() {
        if (site.fence().readRefusal() != null) {
            return true;
        }
        return !context.replica().isMaster() && !isInSync() && !address().isEmpty();
    }

    private boolean isInSync() {
        // A removed replica may not learn that it has left the in-sync set.
        NodeId self = context.options().node();
        List<NodeId> members = context.options().topology().members();
        return (members.isEmpty() || members.contains(self))
                && context.replica().status().inSync().contains(self);
    }

    private Stream<BrokerRoute> replicas() {
        return context.routes().replicas(context.options().group()).stream();
    }

    private boolean isOwn(BrokerRoute route) {
        return route.node().equals(context.options().node());
    }
}
