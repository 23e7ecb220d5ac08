package io.waystation.drlink;

import io.waystation.spi.GroupName;
import io.waystation.spi.site.DisasterRecovery;
import io.waystation.spi.site.SiteRole;
import io.waystation.spi.site.SiteStatus;

/**
 * Describes which messages a site failover would keep and which it would lose, based on the nodes'
 * latest status reports. Thread-safe.
 */
record FailoverPreviews(LinkOptions options, Topology topology) {
    DisasterRecovery.FailoverPreview of(GroupName group, String site) {
        ReplicaView target = topology.master(site, group).orElse(null);
        if (target == null) {
            return new DisasterRecovery.FailoverPreview(
                    group, site, -1, -1, topology.noMaster(site, group) + ".");
        }
        long position = target.status().committed().position();
        if (target.isWritable()) {
            return new DisasterRecovery.FailoverPreview(
                    group, site, position, 0, "Site %s already accepts writes.".formatted(site));
        }
        String other = options.otherThan(site);
        DisasterRecovery.LinkState link = new LinkStates(options, topology).of(group);
        DisasterRecovery.Protection protection = link.protection();
        boolean isSyncMirror = link.mirror().equals(site) && target.status().isSynchronous();
        if (isSyncMirror && protection.isLossless()) {
            return new DisasterRecovery.FailoverPreview(
                    group,
                    site,
                    position,
                    0,
                    "The failover loses no acknowledged message. %s %s%s"
                            .formatted(
                                    protection.detail(),
                                    kept(target.status(), site, other),
                                    warning(other)));
        }
        // The last contact says nothing about a synchronous primary that has continued alone since.
        long lost = isSyncMirror ? protection.lostMessages() : lostMessages(target, other);
        String detail =
                "The failover %s acknowledged messages. %s%s What only site %s has (%s) is unavailable until that site returns, and is then quarantined there."
                        .formatted(
                                lost > 0 ? "loses" : "may lose",
                                isSyncMirror ? protection.detail() + " " : "",
                                kept(target.status(), site, other),
                                other,
                                lost < 0
                                        ? "an unknown number of messages"
                                        : lost + " messages at the last contact");
        return new DisasterRecovery.FailoverPreview(
                group, site, position, lost, detail + warning(other));
    }

    private String warning(String other) {
        if (options.configuration().isTakeoverSuspended()) {
            return " Make sure that site %s is down: during a change of the sites, it may accept writes without this site's witness."
                    .formatted(other);
        }
        return options.witness() != null
                ? ""
                : " Make sure that site %s is down: without a witness, both sites accept writes while it runs behind a cut link, also for groups that are created meanwhile."
                        .formatted(other);
    }

    private static String kept(SiteStatus target, String site, String other) {
        if (target.committed().position() == 0) {
            return "The copy at site %s is empty.".formatted(site);
        }
        String kept =
                "Site %s keeps its log up to position %s."
                        .formatted(site, target.committed().position());
        return switch (target.role()) {
            case MIRROR -> kept;
            case STALE -> kept + " Its seeding is cancelled unless the snapshot is complete.";
            case PRIMARY, UNLINKED, FENCED ->
                    kept
                            + " This log is %s of date: it lacks all that site %s wrote as its successor."
                                    .formatted(
                                            target.role() == SiteRole.FENCED
                                                    ? "out"
                                                    : "possibly out",
                                            other);
        };
    }

    private long lostMessages(ReplicaView target, String otherSite) {
        return topology.lastKnown(otherSite, target.group().name())
                .filter(peer -> peer.isPrimary() && target.hasPrefixOf(peer.status().epoch()))
                .map(peer -> peer.status().committed())
                .map(end -> Math.max(0, end.messages() - target.status().committed().messages()))
                .orElse(-1L);
    }
}
