package io.waystation.drlink;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.LeaseHolder;
import io.waystation.drlink.protocol.ModeReport;
import io.waystation.drlink.protocol.ModeReport.Phase;
import io.waystation.drlink.sync.ModeController;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a {@link ModeController} while a replica is the primary site's master in one epoch, and
 * raises the alarms of the synchronous mode. Not thread-safe, except where noted.
 */
final class ModeMonitor implements ModeController.Log, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ModeMonitor.class);
    private static final String NOT_SYNC = "DR_NOT_SYNC";
    private static final String WRITES_REFUSED = "DR_WRITES_REFUSED";
    private static final long ALARM_MS = 15_000;

    /** How long a group may take to become synchronous for the first time without an alarm. */
    private static final long START_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final LinkContext context;
    private final LeaseHolder lease;
    private final SiteEpoch epoch;
    private final String mirrorSite;
    private final ModeController controller;
    private long alarmFromNs = System.nanoTime() + START_NS_MAX;
    private boolean wasSynchronous;
    private volatile ModeReport report = ModeReport.NONE;

    ModeMonitor(LinkContext context, LeaseHolder lease, SiteStatus own) {
        this.context = context;
        this.lease = lease;
        this.epoch = own.epoch();
        this.mirrorSite = context.options().peerSite();
        this.controller = new ModeController(System::nanoTime, this, own);
        this.wasSynchronous = own.isSynchronous();
    }

    /** Returns whether this monitor was created for the given epoch. Thread-safe. */
    boolean isFor(SiteEpoch other) {
        return epoch.equals(other);
    }

    /** Returns the result of the last step. Thread-safe. */
    ModeReport report() {
        return report;
    }

    void step(SiteStatus own) {
        LinkOptions options = context.options();
        ModeReport next =
                controller.step(
                        own,
                        new ModeController.Policy(
                                options.mode(context.name()) == SiteConfiguration.Mode.SYNC,
                                options.mirrorLoss(context.name())
                                        == SiteConfiguration.MirrorLoss.CONTINUE,
                                TimeUnit.MILLISECONDS.toNanos(
                                        options.configuration().mirrorTimeoutMs())),
                        new ModeController.Peers(
                                context.mirror().latest(epoch).orElse(null),
                                options.witness() == null
                                        || lease.isWaived(epoch, own.synchronousFrom()),
                                options.witness() == null
                                        ? -1
                                        : context.topology().waived(mirrorSite, epoch)));
        report = next.phase() == Phase.SYNC ? withRestoreNotice(next, own) : next;
        if (own.isSynchronous() != wasSynchronous) {
            wasSynchronous = own.isSynchronous();
            LOG.info(
                    "Group {} {} for site {}",
                    context.name(),
                    wasSynchronous ? "waits" : "no longer waits",
                    mirrorSite);
        }
        updateAlarms(own);
    }

    /** The voters' positions never fall within an epoch, so they can be beyond a restored log. */
    private ModeReport withRestoreNotice(ModeReport sync, SiteStatus own) {
        long recorded =
                Stream.of(LinkOptions.WITNESS, mirrorSite)
                        .flatMap(site -> context.topology().promises(site, epoch))
                        .mapToLong(promise -> Math.max(promise.required(), promise.waived()))
                        .max()
                        .orElse(-1);
        if (context.options().witness() == null || recorded <= own.committed().position()) {
            return sync;
        }
        return new ModeReport(
                sync.isSyncConfigured(),
                sync.phase(),
                sync.required(),
                Text.of(
                        "FAILOVER_AFTER_RESTORE",
                        "A failover is not automatic until the log passes position {0}, which the"
                            + " voters recorded before the primary was restored. To end that now,"
                            + " switch over and back.",
                        recorded));
    }

    /** Returns the ballot with which to renew the lease. */
    Ballot grant(SiteStatus own, long bytesLimit) {
        return controller.grant(own, bytesLimit, context.options().limits().leaseNs());
    }

    private void updateAlarms(SiteStatus own) {
        long nowNs = System.nanoTime();
        if (!report.isSyncConfigured()) {
            alarmFromNs = nowNs + START_NS_MAX;
        } else if (own.isSynchronous()) {
            alarmFromNs = nowNs;
        }
        set(
                NOT_SYNC,
                report.isSyncConfigured() && !own.isSynchronous() && nowNs - alarmFromNs >= 0,
                "The mode sync is not in force, so a failover can lose acknowledged messages and is"
                        + " not automatic. "
                        + report.reason());
        set(
                WRITES_REFUSED,
                report.phase() == Phase.REFUSING,
                "The group refuses writes, because its mirror is lost and dr.mirrorLoss is refuse. Restore the mirror, or run 'waystation dr set mirrorLoss.%s=continue'."
                        .formatted(context.name()));
    }

    private void set(String kind, boolean isActive, String message) {
        if (isActive) {
            context.group()
                    .alarms()
                    .raise(new ReplicaAlarm(kind, mirrorSite, 0, message), ALARM_MS);
        } else {
            context.group().alarms().clear(kind, mirrorSite);
        }
    }

    @Override
    public Future<?> requireMirror() {
        return context.group().authority().requireMirror(epoch.number());
    }

    @Override
    public Future<?> waiveMirror(long synchronousFrom) {
        return context.group().authority().waiveMirror(epoch.number(), synchronousFrom);
    }

    @Override
    public void close() {
        context.group().alarms().clear(NOT_SYNC, mirrorSite);
        context.group().alarms().clear(WRITES_REFUSED, mirrorSite);
    }
}
