package io.waystation.drlink;

import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.alarm.ReplicaAlarm;

/** Raises an alarm on a master while no reachable site accepts writes. Not thread-safe. */
final class AvailabilityMonitor {
    private static final String KIND = "DR_NO_PRIMARY";
    private static final int LEASES_BEFORE_ALARM = 3;
    private static final long ALARM_MS = 15_000;

    private final LinkContext context;
    private long availableNs = System.nanoTime();

    AvailabilityMonitor(LinkContext context) {
        this.context = context;
    }

    void step(SiteStatus own) {
        long nowNs = System.nanoTime();
        LinkOptions options = context.options();
        if (!own.isMaster()
                || own.obstacle().isEmpty()
                || context.peer().filter(ReplicaView::isWritable).isPresent()) {
            availableNs = nowNs;
            context.group().alarms().clear(KIND, options.site());
        } else if (nowNs - availableNs > LEASES_BEFORE_ALARM * options.limits().leaseNs()) {
            String message = "No reachable site accepts writes: " + explain(own);
            context.group()
                    .alarms()
                    .raise(new ReplicaAlarm(KIND, options.site(), 0, message), ALARM_MS);
        }
    }

    private String explain(SiteStatus own) {
        LinkOptions options = context.options();
        ReplicaView peer = context.peer().orElse(null);
        if (peer != null && peer.isPrimary()) {
            return "at site %s, %s. Run 'waystation cluster check' there"
                    .formatted(options.peerSite(), peer.status().obstacle());
        }
        if (peer != null && own.role() == SiteRole.PRIMARY) {
            return own.obstacle() + ". See 'waystation dr status'";
        }
        String detail =
                new LinkStates(options, context.topology()).of(context.name()).detail().toString();
        if (detail.contains(Advice.failover(options.site(), context.name()))) {
            return own.obstacle() + ". " + detail;
        }
        return "%s. See 'waystation dr status'. %s"
                .formatted(
                        own.obstacle(),
                        Advice.ifLost(options.peerSite(), options.site(), context.name()));
    }
}
