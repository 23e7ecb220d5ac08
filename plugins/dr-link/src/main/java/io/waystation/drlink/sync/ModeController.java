package io.waystation.drlink.sync;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.protocol.ModeReport;
import io.waystation.drlink.protocol.ModeReport.Phase;
import io.waystation.drlink.stream.Confirmation;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Switches a primary's log between the asynchronous and the synchronous mode. Use one instance for
 * as long as a replica is the master in one site epoch. Not thread-safe; does not block.
 *
 * <p>A synchronous period starts once the mirror follows closely, so that clients notice no pause.
 * It ends in two steps: the voters record a waiver, and then the log becomes asynchronous. A period
 * is never resumed after the first step, because its waiver may still be on its way to a voter.
 */
public final class ModeController {
    /** The longest delay of a mirror at which a synchronous period starts. */
    private static final long START_DELAY_NS_MAX = TimeUnit.MILLISECONDS.toNanos(800);

    /** The age up to which a confirmation shows the mirror's current state. */
    private static final long CONFIRMATION_AGE_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier clockNs;
    private final Log log;
    private final MirrorDelay delay;

    /** The end of the records that clients may have seen before this mastership. */
    private final long inherited;

    private Future<?> start = CompletableFuture.completedFuture(true);
    private Future<?> end = start;
    private boolean isEndPending;
    private long waivedPeriod = -1;
    private long confirmed = -1;

    /**
     * The broker's commands that change the mode. Their futures complete after the status changes.
     */
    public interface Log {
        /** Starts a new synchronous period. */
        Future<?> requireMirror();

        /**
         * Ends the synchronous period that began at the given position. Fails if a later one has
         * begun.
         */
        Future<?> waiveMirror(long synchronousFrom);
    }

    /**
     * The operator's settings for a group.
     *
     * @param mayContinue whether the group continues asynchronously when its mirror is lost
     * @param timeoutNs how long the mirror may take to confirm before it counts as lost
     */
    public record Policy(boolean isSync, boolean mayContinue, long timeoutNs) {}

    /**
     * What the primary knows about the other nodes.
     *
     * @param latest the mirror's latest confirmation in this epoch
     * @param isWaiverRecorded whether the voters have granted a waiver of the current period, or
     *     there are no voters
     * @param waivedByAnyVoter the highest waived position that a voter has reported, or -1
     */
    public record Peers(
            @Nullable Confirmation latest, boolean isWaiverRecorded, long waivedByAnyVoter) {}

    /** Creates a controller for a replica that has just become the master of the primary site. */
    public ModeController(LongSupplier clockNs, Log log, SiteStatus own) {
        this.clockNs = clockNs;
        this.log = log;
        this.delay = new MirrorDelay(clockNs.getAsLong(), own.committed().position());
        this.inherited = own.exposed().position();
    }

    /** Changes the mode if necessary, and returns the link's state. Call it about every 100 ms. */
    public ModeReport step(SiteStatus own, Policy policy, Peers peers) {
        long nowNs = clockNs.getAsLong();
        Confirmation latest = peers.latest();
        delay.update(nowNs, own.committed().position(), latest);
        if (latest != null) {
            confirmed = Math.max(confirmed, latest.point().position());
        }
        // A pending waiver also ends a period whose record was in flight before it. The status can
        // be older than the waiver's completion, so the result of the previous step counts.
        boolean mayBeEnded = isEndPending;
        isEndPending = !end.isDone();
        boolean mayStart =
                policy.isSync()
                        && start.isDone()
                        && !mayBeEnded
                        && delay.isWithin(nowNs, START_DELAY_NS_MAX);
        if (!own.isSynchronous()) {
            if (mayStart) {
                start = log.requireMirror();
            }
            return asynchronous(
                    policy,
                    Text.of(
                            "MIRROR_CATCHING_UP",
                            "The primary continues without the mirror until it has caught"
                                    + " up."));
        }
        boolean isLost = delay.waitedNs(nowNs) > policy.timeoutNs();
        if (!policy.isSync() || (isLost && policy.mayContinue()) || mayBeEnded) {
            waivedPeriod = own.synchronousFrom();
        }
        if (isEnding(own)) {
            if (peers.isWaiverRecorded() && end.isDone()) {
                end = log.waiveMirror(waivedPeriod);
                isEndPending = true;
            }
            return asynchronous(
                    policy,
                    Text.of(
                            "MIRROR_LOST_RECORDING",
                            "The primary continues without the mirror once the witness or the"
                                    + " mirror site has recorded that."));
        }
        // A voter can hold a waiver that never reached the log, because the previous master failed
        // or because the ballot was delayed. Only a later period lets the mirror take over again.
        if (mayStart
                && peers.waivedByAnyVoter() >= own.synchronousFrom()
                && peers.waivedByAnyVoter() <= own.committed().position()) {
            start = log.requireMirror();
        }
        // The mirror may have lost what it confirmed to an earlier master. The voters know that
        // position already, and the exposed log can end with a record that no client has seen.
        long needed = Math.max(required(own), inherited);
        return isLost
                ? new ModeReport(
                        true,
                        Phase.REFUSING,
                        needed,
                        Text.of(
                                "MIRROR_LOST_REFUSING",
                                "The mirror is lost, and dr.mirrorLoss is refuse."))
                : new ModeReport(true, phase(nowNs, needed, latest), needed, Text.EMPTY);
    }

    /** Returns the ballot with which to renew the lease. Call it after {@link #step}. */
    public Ballot grant(SiteStatus own, long bytesLimit, long leaseNs) {
        return own.isSynchronous() && !isEnding(own)
                ? Ballot.grant(
                        own.epoch(), bytesLimit, leaseNs, own.synchronousFrom(), required(own))
                : Ballot.grant(own.epoch(), bytesLimit, leaseNs, -1, own.committed().position());
    }

    private boolean isEnding(SiteStatus own) {
        return own.synchronousFrom() <= waivedPeriod;
    }

    private long required(SiteStatus own) {
        return Math.max(own.synchronousFrom(), confirmed);
    }

    private static Phase phase(long nowNs, long required, @Nullable Confirmation latest) {
        if (latest == null || nowNs - latest.receivedNs() > CONFIRMATION_AGE_NS_MAX) {
            return Phase.WAITING;
        }
        return latest.point().position() >= required ? Phase.SYNC : Phase.CATCHING_UP;
    }

    private static ModeReport asynchronous(Policy policy, Text reason) {
        return new ModeReport(
                policy.isSync(), Phase.ASYNC, -1, policy.isSync() ? reason : Text.EMPTY);
    }
}
