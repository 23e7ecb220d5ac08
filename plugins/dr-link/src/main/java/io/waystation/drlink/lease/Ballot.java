package io.waystation.drlink.lease;

import io.waystation.internal.site.SiteEpoch;
import io.waystation.spi.Check;

import java.util.concurrent.TimeUnit;

/**
 * An idempotent request to a voter to grant or revoke a site lease.
 *
 * @param logId identifies the broker group's log
 * @param bytes a log size in bytes. In a grant, it is the write limit: the size up to which the
 *     primary may write. In a probe or revocation, it bounds the data loss: the voter refuses if it
 *     has granted a higher write limit. {@link #ANY_LOSS} disables that check, and {@link #NO_LOSS}
 *     replaces it.
 * @param leaseNs in a grant, how long the primary may write
 * @param synchronousFrom in a grant, the log position at which the current synchronous period
 *     began. It is -1 in a waiver, which lets the primary acknowledge writes without the mirror
 * @param position a log position, or -1. In the grant of a synchronous period, the mirror must have
 *     reached it to take over. In a waiver, it ends all periods that began up to there. With {@link
 *     #NO_LOSS}, it is the end of the mirror's log
 */
public record Ballot(
        Motion motion,
        long logId,
        int epoch,
        long bytes,
        long leaseNs,
        long synchronousFrom,
        long position) {
    /**
     * The value of {@link #bytes} for a failover in which an operator has accepted any data loss.
     */
    public static final long ANY_LOSS = Long.MAX_VALUE;

    /** The value of {@link #bytes} for a failover that must lose no acknowledged write. */
    public static final long NO_LOSS = -1;

    /**
     * The longest lease. A voter that does not know the actual duration is safe if it assumes this
     * one.
     */
    public static final long LEASE_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The action that a ballot requests from the voter. */
    public enum Motion {
        /** Grants or renews the lease. */
        GRANT,
        /** Requests the response that {@link #REVOKE} would get, without changing any state. */
        PROBE,
        /** Revokes the epoch, so that the voter never grants a lease for it again. */
        REVOKE
    }

    public Ballot {
        Check.input(leaseNs > 0 && leaseNs <= LEASE_NS_MAX, "Illegal lease of %s ns", leaseNs);
        Check.input(
                synchronousFrom >= -1 && position >= synchronousFrom,
                "Illegal log positions %s and %s in a ballot",
                synchronousFrom,
                position);
    }

    /** Creates a ballot for the longest lease, without log positions. */
    public Ballot(Motion motion, long logId, int epoch, long bytes) {
        this(motion, logId, epoch, bytes, LEASE_NS_MAX, -1, -1);
    }

    /** Returns a grant with the arguments as described for the components. */
    public static Ballot grant(
            SiteEpoch epoch, long bytes, long leaseNs, long synchronousFrom, long position) {
        return new Ballot(
                Motion.GRANT,
                epoch.logId(),
                epoch.number(),
                bytes,
                leaseNs,
                synchronousFrom,
                position);
    }

    /** Returns a revocation that succeeds only if a mirror at the position loses nothing. */
    public static Ballot revokeWithoutLoss(SiteEpoch epoch, long mirrorPosition) {
        return new Ballot(
                Motion.REVOKE,
                epoch.logId(),
                epoch.number(),
                NO_LOSS,
                LEASE_NS_MAX,
                -1,
                mirrorPosition);
    }

    /** Returns whether the ballot uses one of the optional fields. */
    public boolean isExtended() {
        return leaseNs != LEASE_NS_MAX || position >= 0;
    }

    Ballot as(Motion other) {
        return new Ballot(other, logId, epoch, bytes, leaseNs, synchronousFrom, position);
    }

    Ballot lasting(long durationNs) {
        return new Ballot(motion, logId, epoch, bytes, durationNs, synchronousFrom, position);
    }
}
