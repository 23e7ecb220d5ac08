package io.waystation.drlink;

import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.alarm.ReplicaAlarm;

/**
 * Raises an alarm on the masters of both sites while both have accepted writes as the primary.
 * Unlike {@code DR_LINK}, this alarm fails the cluster check. Not thread-safe.
 */
final class SplitBrainMonitor {
    private static final String KIND = "DR_SPLIT_BRAIN";
    private static final long ALARM_MS = 15_000;

    private final LinkContext context;
    private boolean isInConflict;
    private long conflictStartNs;

    SplitBrainMonitor(LinkContext context) {
        this.context = context;
    }

    void step(SiteStatus own) {
        long nowNs = System.nanoTime();
        LinkOptions options = context.options();
        SiteStatus peer =
                context.peer().filter(ReplicaView::isRecent).map(ReplicaView::status).orElse(null);
        if (!own.isMaster() || peer == null || !conflict(own, peer)) {
            isInConflict = false;
            context.group().alarms().clear(KIND, options.peerSite());
            return;
        }
        if (!isInConflict) {
            isInConflict = true;
            conflictStartNs = nowNs;
        }
        if (!isSameLog(own, peer) || nowNs - conflictStartNs > options.limits().leaseNs()) {
            // If both sites have the same log id, the alarm is delayed by one lease period, so that
            // the former primary can detect the failover first.
            String message =
                    "Both sites have accepted writes. "
                            + new LinkStates(options, context.topology())
                                    .of(context.name())
                                    .detail();
            context.group()
                    .alarms()
                    .raise(new ReplicaAlarm(KIND, options.peerSite(), 0, message), ALARM_MS);
        }
    }

    /**
     * Returns whether the two sites are in a split-brain state. A former primary that refuses
     * writes counts only if the sites have different log ids. With the same log id, it recovers
     * automatically.
     */
    private static boolean conflict(SiteStatus own, SiteStatus peer) {
        return isSameLog(own, peer)
                ? competes(own, peer) && competes(peer, own)
                : hasWritten(own) && hasWritten(peer);
    }

    /** A former primary keeps its role until it reaches its successor, even without a lease. */
    private static boolean competes(SiteStatus site, SiteStatus other) {
        boolean isSuperseded = site.epoch().number() < other.epoch().number();
        return isWriter(site) && (!isSuperseded || site.obstacle().isEmpty());
    }

    private static boolean isSameLog(SiteStatus own, SiteStatus peer) {
        return own.epoch().logId() == peer.epoch().logId();
    }

    private static boolean isWriter(SiteStatus site) {
        return site.role() == SiteRole.PRIMARY || site.role() == SiteRole.UNLINKED;
    }

    private static boolean hasWritten(SiteStatus site) {
        return (isWriter(site) || site.role() == SiteRole.FENCED)
                && site.committed().position() > 0;
    }
}
