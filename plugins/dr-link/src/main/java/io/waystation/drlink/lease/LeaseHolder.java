package io.waystation.drlink.lease;

import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Renews the primary's site lease for one broker group. Thread-safe and non-blocking. */
public final class LeaseHolder {
    private final LongSupplier clockNs;
    private SiteAuthority.@Nullable Permit latest;
    private long requestedUntilNs;
    private volatile @Nullable Ballot refused;
    private volatile @Nullable Ballot waiver;

    /** Creates an instance that does not hold a site lease yet. */
    public LeaseHolder(LongSupplier clockNs) {
        this.clockNs = clockNs;
        this.requestedUntilNs = clockNs.getAsLong();
    }

    /**
     * Requests a lease that starts now. Does nothing once the witness or the mirror site has
     * revoked the epoch, so that a failover that has begun can complete.
     *
     * @param granted called when the lease is granted, unless a later lease has already been
     *     granted
     */
    public void renew(SiteQuorum quorum, Ballot grant, Consumer<SiteAuthority.Permit> granted) {
        if (concerns(refused, grant.logId(), grant.epoch())) {
            return;
        }
        long nowNs = clockNs.getAsLong();
        Ballot ballot = grant.lasting(durationNs(nowNs, grant.leaseNs()));
        var permit =
                new SiteAuthority.Permit(ballot.epoch(), nowNs + ballot.leaseNs(), ballot.bytes());
        quorum.grant(
                ballot,
                vote -> {
                    if (vote == Vote.ACCEPTED) {
                        accept(ballot, permit, granted);
                    } else if (vote == Vote.EPOCH_ENDED) {
                        refused = ballot;
                    }
                });
    }

    /**
     * Returns a duration that also covers all earlier requests. After the setting is lowered, a new
     * voter would otherwise not learn of a longer lease that is still running.
     */
    private synchronized long durationNs(long nowNs, long wantedNs) {
        long durationNs = Math.clamp(requestedUntilNs - nowNs, wantedNs, Ballot.LEASE_NS_MAX);
        requestedUntilNs = nowNs + durationNs;
        return durationNs;
    }

    /**
     * Returns whether the voters have reported a site epoch as revoked or superseded by a later
     * one, so that its lease is never renewed.
     */
    public boolean hasEnded(SiteEpoch epoch) {
        return epoch.isLinked() && concerns(refused, epoch.logId(), epoch.number());
    }

    /**
     * Returns whether the witness or a majority of the mirror site has durably recorded the end of
     * the synchronous period that began at the given position.
     */
    public boolean isWaived(SiteEpoch epoch, long synchronousFrom) {
        Ballot recorded = waiver;
        return recorded != null
                && concerns(recorded, epoch.logId(), epoch.number())
                && recorded.position() >= synchronousFrom;
    }

    private static boolean concerns(@Nullable Ballot ballot, long logId, int epoch) {
        return ballot != null && ballot.logId() == logId && ballot.epoch() == epoch;
    }

    private synchronized void accept(
            Ballot ballot, SiteAuthority.Permit permit, Consumer<SiteAuthority.Permit> granted) {
        if (latest == null || permit.untilNs() - latest.untilNs() >= 0) {
            latest = permit;
            granted.accept(permit);
            waiver = ballot.synchronousFrom() < 0 ? ballot : null;
        }
    }
}
