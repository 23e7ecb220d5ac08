package io.waystation.drlink;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;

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
                    "The failover loses no acknowledged message. "
                            + protection.detail()
                            + caveat(target.status(), site, other)
                            + warning(other));
        }
        // The last contact says nothing about a synchronous primary that has continued alone since.
        long lost = isSyncMirror ? protection.lostMessages() : lostMessages(target, other);
        String detail =
                "The failover %s acknowledged messages. %s%s What only site %s has is unavailable until that site returns, and is then quarantined there."
                        .formatted(
                                lost > 0 ? "loses" : "may lose",
                                isSyncMirror
                                        ? protection.detail().toString()
                                        : extent(link, site, lost),
                                caveat(target.status(), site, other),
                                other);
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

    private String extent(DisasterRecovery.LinkState link, String site, long lost) {
        String other = options.otherThan(site);
        long ageMs = topology.reportAgeMs(other, link.group());
        if (lost < 0 || ageMs < 0) {
            return "Their number is unknown, because this node cannot compare the two copies.";
        }
        long lagS = Math.ceilDiv(link.lag().millis(), 1_000);
        return "Site %s lacked %s %s%s at the last contact, %s s ago, and lacks all that site %s has accepted since."
                .formatted(
                        site,
                        lost,
                        lost == 1 ? "message" : "messages",
                        lost > 0 && lagS > 0 ? " (" + lagS + " s of lag)" : "",
                        ageMs / 1_000,
                        other);
    }

    /** Returns a sentence about a copy that is no running mirror, after a space. */
    private static String caveat(SiteStatus target, String site, String other) {
        if (target.committed().position() == 0) {
            return " The copy at site %s is empty.".formatted(site);
        }
        return switch (target.role()) {
            case MIRROR -> "";
            case STALE -> " The seeding is cancelled unless the snapshot is complete.";
            case PRIMARY, UNLINKED, FENCED ->
                    " The remaining copy is %s of date: it lacks all that site %s wrote as its successor."
                            .formatted(
                                    target.role() == SiteRole.FENCED ? "out" : "possibly out",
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
