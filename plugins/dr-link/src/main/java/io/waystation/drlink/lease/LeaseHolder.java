package io.waystation.drlink.lease;

import io.waystation.spi.site.SiteAuthority;
import io.waystation.spi.site.SiteEpoch;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Renews the primary's site lease for one broker group. Thread-safe and non-blocking. */
public final class LeaseHolder {
    private final SiteQuorum quorum;
    private final LongSupplier clockNs;
    private final long leaseNs;
    private SiteAuthority.@Nullable Permit latest;
    private volatile SiteEpoch ended = SiteEpoch.NONE;

    /** Creates an instance that does not hold a site lease yet. */
    public LeaseHolder(SiteQuorum quorum, LongSupplier clockNs, long leaseNs) {
        this.quorum = quorum;
        this.clockNs = clockNs;
        this.leaseNs = leaseNs;
    }

    /**
     * Requests a lease that starts now. Does nothing once the witness or the mirror site has
     * revoked the epoch, so that a failover that has begun can complete.
     *
     * @param granted called when the lease is granted, unless a later lease has already been
     *     granted
     */
    public void renew(SiteEpoch epoch, long bytesLimit, Consumer<SiteAuthority.Permit> granted) {
        if (epoch.equals(ended)) {
            return;
        }
        var permit =
                new SiteAuthority.Permit(epoch.number(), clockNs.getAsLong() + leaseNs, bytesLimit);
        quorum.grant(
                new Ballot(Ballot.Motion.GRANT, epoch.logId(), epoch.number(), bytesLimit),
                vote -> {
                    if (vote == Vote.ACCEPTED) {
                        accept(permit, granted);
                    } else if (vote == Vote.EPOCH_ENDED) {
                        ended = epoch;
                    }
                });
    }

    /**
     * Returns whether the voters have reported a site epoch as revoked or superseded by a later
     * one, so that its lease is never renewed.
     */
    public boolean hasEnded(SiteEpoch epoch) {
        return epoch.isLinked() && epoch.equals(ended);
    }

    private synchronized void accept(
            SiteAuthority.Permit permit, Consumer<SiteAuthority.Permit> granted) {
        if (latest == null || permit.untilNs() - latest.untilNs() > 0) {
            latest = permit;
            granted.accept(permit);
        }
    }
}
