package io.waystation.drlink;

import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.stream.MirrorProgress;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The dependencies that are shared by the components of one replica's disaster-recovery link. */
record LinkContext(
        SiteGroup group,
        Supplier<LinkOptions> currentOptions,
        Topology topology,
        Bandwidth bandwidth,
        MirrorProgress mirror,
        Workers workers,
        BooleanSupplier isDiskStalled) {
    /** Returns the current options. They can change between two calls, but the two sites do not. */
    LinkOptions options() {
        return currentOptions.get();
    }

    GroupName name() {
        return group.name();
    }

    SiteStatus status() {
        return group.status()
                .orElseThrow(() ->
                        new WaystationException(
                                Category.RETRY, "The replica of group " + name() + " is closed"));
    }

    /** Returns the group's master at the other site, or empty if it is not reachable. */
    Optional<ReplicaView> peer() {
        return topology.master(options().peerSite(), name());
    }

    ReplicaView requirePeer() {
        return topology.requireMaster(options().peerSite(), name());
    }

    Optional<ReplicaView> lastKnownPeer() {
        return topology.lastKnown(options().peerSite(), name());
    }
}
