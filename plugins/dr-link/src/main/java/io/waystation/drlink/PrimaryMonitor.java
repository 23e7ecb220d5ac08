package io.waystation.drlink;

import io.waystation.drlink.lease.LeaseHolder;
import io.waystation.drlink.lease.SiteQuorum;
import io.waystation.drlink.protocol.ModeReport;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;

/**
 * Performs the periodic work of a primary: retains the log that the mirror still needs, renews the
 * site lease, switches the mode, and enforces the recovery-point limit. Not thread-safe, except
 * where noted.
 */
final class PrimaryMonitor {
    private static final int RENEWALS_PER_LEASE = 10;
    private static final int LEASES_BEFORE_ALARM = 3;

    /**
     * How long an alarm stays active after it was last raised. An alarm is raised repeatedly while
     * its cause lasts. The duration exceeds the consoles' poll interval of ten seconds, so that no
     * console misses an alarm.
     */
    private static final long ALARM_MS = 15_000;

    private final LinkContext context;
    private final LeaseHolder lease = new LeaseHolder(System::nanoTime);
    private volatile @Nullable ModeMonitor mode;
    private long nextStepNs = System.nanoTime();
    private boolean hasRequestedLease;
    private long announcedPeriod = -1;
    private long healthyNs = System.nanoTime();
    private volatile long lagMs = -1;
    private volatile SiteAuthority.Permit granted = new SiteAuthority.Permit(-1, 0, 0);

    PrimaryMonitor(LinkContext context) {
        this.context = context;
    }

    private LinkOptions.Limits limits() {
        return context.options().limits();
    }

    /** Returns the mode of the link, if this replica is the primary site's master. Thread-safe. */
    ModeReport mode(@Nullable SiteStatus own) {
        ModeMonitor monitor = mode;
        return monitor != null && own != null && own.isMaster() && monitor.isFor(own.epoch())
                ? monitor.report()
                : ModeReport.NONE;
    }

    /**
     * Returns the age of the oldest record that the mirror lacks, or -1 if it is unknown.
     * Thread-safe.
     */
    long lagMs() {
        return lagMs;
    }

    /** Returns the remaining time of this replica's site lease, or 0. Thread-safe. */
    long leaseLeftNs(SiteEpoch epoch) {
        SiteAuthority.Permit held = granted;
        return context.options().witness() != null && held.epoch() == epoch.number()
                ? Math.max(0, held.untilNs() - System.nanoTime())
                : 0;
    }

    /**
     * Returns whether the voters have reported the site epoch as revoked or superseded by a later
     * one. They will then grant no further lease for it. Thread-safe.
     */
    boolean hasEnded(SiteEpoch epoch) {
        return context.options().witness() != null && lease.hasEnded(epoch);
    }

    void step(SiteStatus own) {
        ModeMonitor monitor = stepMode(own);
        long nowNs = System.nanoTime();
        LogPoint mirrored =
                context.lastKnownPeer()
                        .filter(peer -> peer.mirrors(own.epoch()))
                        .map(peer -> peer.status().committed())
                        .orElse(null);
        if (mirrored != null) {
            context.group().source().retain(mirrored);
        }
        if (!own.isMaster()
                || (own.role() != SiteRole.PRIMARY && own.role() != SiteRole.UNLINKED)) {
            shareLease(own);
            lagMs = -1;
            healthyNs = nowNs;
            return;
        }
        // Measure the mirror's lag immediately, because the link's state is not shown as
        // "mirroring" before the first measurement.
        if (lagMs < 0 && mirrored != null && own.role() == SiteRole.PRIMARY) {
            lagMs = oldestUnmirroredMs(mirrored);
        }
        boolean isDue = nowNs - nextStepNs >= 0;
        if (monitor != null && (isDue || isUrgent(own, monitor))) {
            permit(own, mirrored, monitor);
        }
        if (!isDue) {
            return;
        }
        nextStepNs = nowNs + limits().leaseNs() / RENEWALS_PER_LEASE;
        checkHealth(nowNs);
        if (own.role() == SiteRole.PRIMARY) {
            lagMs = mirrored == null ? -1 : measureLag(own.committed(), mirrored);
        }
    }

    /**
     * Returns the monitor of the link's mode, or null unless this replica is the primary site's
     * master.
     */
    private @Nullable ModeMonitor stepMode(SiteStatus own) {
        boolean isActive = own.isMaster() && own.role() == SiteRole.PRIMARY;
        ModeMonitor monitor = mode;
        if (monitor != null && !(isActive && monitor.isFor(own.epoch()))) {
            monitor.close();
            monitor = null;
        }
        if (isActive) {
            if (monitor == null) {
                monitor = new ModeMonitor(context, lease, own);
                nextStepNs = System.nanoTime();
            }
            monitor.step(own);
        }
        mode = monitor;
        return monitor;
    }

    /**
     * Returns whether to renew the lease ahead of schedule: when a witness has been added, when a
     * synchronous period has begun, and while clients wait for a waiver that can still be granted.
     */
    private boolean isUrgent(SiteStatus own, ModeMonitor monitor) {
        boolean needsWaiver =
                own.isSynchronous() && monitor.report().phase() == ModeReport.Phase.ASYNC;
        return context.options().witness() != null
                && (!hasRequestedLease
                        || own.synchronousFrom() != announcedPeriod
                        || (needsWaiver && leaseLeftNs(own.epoch()) > 0));
    }

    private void permit(SiteStatus own, @Nullable LogPoint mirrored, ModeMonitor monitor) {
        SiteAuthority authority = context.group().authority();
        long bytesLimit = bytesLimit(own.committed(), mirrored);
        SiteQuorum quorum = context.topology().quorum(context.options().peerSite()).orElse(null);
        hasRequestedLease = quorum != null;
        announcedPeriod = own.synchronousFrom();
        if (quorum == null) {
            // The permit is also needed without a limit, because it replaces an earlier one.
            grant(
                    authority,
                    new SiteAuthority.Permit(
                            own.epoch().number(),
                            System.nanoTime(),
                            limits().refusesWrites() ? bytesLimit : Long.MAX_VALUE));
        } else if (!shouldStepDown(own)) {
            lease.renew(quorum, monitor.grant(own, bytesLimit), held -> grant(authority, held));
        }
    }

    /**
     * Returns whether this master should stop renewing the site lease. It should if its disk has
     * stalled and a healthy mirror can take over without data loss. If this site elects a new
     * master before the lease expires, the new master renews it.
     */
    private boolean shouldStepDown(SiteStatus own) {
        return context.isDiskStalled().getAsBoolean()
                && (own.isSynchronous() || context.options().acceptsFailoverLoss())
                && context.topology().failure(LinkOptions.WITNESS).isEmpty()
                && context.peer()
                        .filter(peer ->
                                peer.mirrors(own.epoch())
                                        && peer.node().hasWitness()
                                        && peer.group().problem().isEmpty()
                                        && peer.status().committed().equals(own.committed()))
                        .isPresent();
    }

    /**
     * Returns the write limit for the site lease: the log size up to which the primary may write.
     * If the configured lag action refuses writes, the limit is the mirror's log size plus the
     * allowed lag. Otherwise the limit advances with the primary's log, so that writes never reach
     * it.
     *
     * <p>In the second case, the headroom is only about half of the allowed lag. Voters estimate
     * the possible data loss from the highest limit that they have granted. More headroom would
     * therefore prevent a failover to a mirror that has just reconnected, even if its lag is small.
     */
    private long bytesLimit(LogPoint own, @Nullable LogPoint mirrored) {
        long ahead = own.bytes() + (limits().lagBytesMax() + limits().throttledBytes()) / 2;
        if (mirrored == null) {
            return ahead;
        }
        long allowed = mirrored.bytes() + limits().lagBytesMax();
        return limits().refusesWrites() ? allowed : Math.max(allowed, ahead);
    }

    private void grant(SiteAuthority authority, SiteAuthority.Permit permit) {
        granted = permit;
        authority.permit(
                new SiteAuthority.Permit(
                        permit.epoch(),
                        permit.untilNs(),
                        permit.bytesLimit(),
                        limits().throttledBytes()));
    }

    /**
     * Permits reads on a slave for as long as its master's site lease lasts. A slave does not
     * request a lease itself, because its renewals would prevent a failover when this site has no
     * master.
     */
    private void shareLease(SiteStatus own) {
        context.topology().replicas(context.options().site(), context.name()).stream()
                .filter(replica ->
                        replica.group().leaseLeftNs() > 0
                                && replica.status().epoch().equals(own.epoch()))
                .mapToLong(replica -> replica.requestedNs() + replica.group().leaseLeftNs())
                .max()
                .ifPresent(untilNs ->
                        context.group().authority().permitReads(own.epoch().number(), untilNs));
    }

    private long measureLag(LogPoint own, LogPoint mirrored) {
        long bytes = own.bytes() - mirrored.bytes();
        if (bytes >= limits().lagBytesMax() / 2) {
            raise(
                    "DR_LAG",
                    bytes,
                    "The mirror is %s bytes behind, at least half of dr.lag.bytesMax. Check the link and the mirror's disks."
                            .formatted(bytes));
        }
        return oldestUnmirroredMs(mirrored);
    }

    /**
     * Returns the age of the oldest record that the mirror lacks, or -1 if the mirror's log is not
     * a prefix of this one.
     */
    private long oldestUnmirroredMs(LogPoint mirrored) {
        LogSource.Read next = context.group().source().read(mirrored, 1, 0);
        if (next.match() != LogSource.Match.PREFIX) {
            return -1;
        }
        return next.records().isEmpty()
                ? 0
                : Math.max(0, System.currentTimeMillis() - next.records().getFirst().storeTimeMs());
    }

    private void checkHealth(long nowNs) {
        DisasterRecovery.LinkState link =
                new LinkStates(context.options(), context.topology()).of(context.name());
        if (link.state().equals(LinkStates.MIRRORING) && link.detail().isEmpty()) {
            healthyNs = nowNs;
        } else if (nowNs - healthyNs > LEASES_BEFORE_ALARM * limits().leaseNs()) {
            raise("DR_LINK", 0, "The DR link is " + link.state() + ". " + link.detail());
        }
    }

    private void raise(String kind, long value, String message) {
        context.group()
                .alarms()
                .raise(
                        new ReplicaAlarm(kind, context.options().peerSite(), value, message),
                        ALARM_MS);
    }
}
