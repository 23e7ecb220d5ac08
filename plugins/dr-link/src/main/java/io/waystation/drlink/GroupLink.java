package io.waystation.drlink;

import io.waystation.drlink.protocol.GroupReport;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the disaster-recovery link for one replica. One thread handles roles and leases and another
 * transfers data, so that a slow transfer never delays a lease. Thread-safe.
 */
final class GroupLink implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLink.class);
    private static final long STEP_INTERVAL_MS = 100;
    private static final long ERROR_BACKOFF_MS = 2_000;

    private final LinkContext context;
    private final PrimaryMonitor primary;
    private final MirrorFetcher fetcher;
    private final Seeding seeding;
    private final SnapshotExport snapshots;
    private final NewGroups newGroups;
    private final Failover failover;
    private final AvailabilityMonitor availability;
    private final SplitBrainMonitor splitBrain;
    private final StartupWait startupWait;
    private final AtomicReference<Text> controlProblem = new AtomicReference<>(Text.EMPTY);
    private final AtomicReference<Text> transferProblem = new AtomicReference<>(Text.EMPTY);

    GroupLink(LinkContext context) {
        this.context = context;
        primary = new PrimaryMonitor(context);
        fetcher = new MirrorFetcher(context);
        seeding = new Seeding(context);
        snapshots = new SnapshotExport(context);
        newGroups = new NewGroups(context);
        failover = new Failover(context, primary, seeding, newGroups);
        availability = new AvailabilityMonitor(context);
        splitBrain = new SplitBrainMonitor(context);
        startupWait = new StartupWait(context);
        context.workers().repeat("dr-control-" + context.name(), STEP_INTERVAL_MS, this::control);
        context.workers().repeat("dr-transfer-" + context.name(), STEP_INTERVAL_MS, this::transfer);
    }

    LinkContext context() {
        return context;
    }

    SnapshotExport snapshots() {
        return snapshots;
    }

    Failover failover() {
        return failover;
    }

    MirrorFetcher fetcher() {
        return fetcher;
    }

    GroupReport report(int failureDetectionMs) {
        SiteGroup group = context.group();
        SiteStatus status = group.status().orElse(null);
        return new GroupReport(
                group.name(),
                group.members(),
                status,
                group.seed().progress(),
                primary.lagMs(),
                status == null ? 0 : primary.leaseLeftNs(status.epoch()),
                problem(status),
                seeding.progress(),
                primary.mode(status),
                failureDetectionMs,
                group.externalAddress());
    }

    private Text problem(@Nullable SiteStatus status) {
        Text control = Objects.requireNonNull(controlProblem.get());
        Text problem = control.isEmpty() ? Objects.requireNonNull(transferProblem.get()) : control;
        // Other nodes read a divergence from this text, so a passing failure must not replace it.
        if (status != null
                && fetcher.hasDiverged(status)
                && !problem.toString().startsWith(MirrorFetcher.DIVERGED)) {
            Text diverged = Text.plain(MirrorFetcher.DIVERGED);
            return problem.isEmpty() ? diverged : Text.concat(diverged, ". ", problem);
        }
        boolean isFollowing =
                status != null && status.isMaster() && status.role() == SiteRole.MIRROR;
        return problem.isEmpty() && isFollowing && context.isDiskStalled().getAsBoolean()
                ? Text.of(
                        "MIRROR_DISK_STALLED",
                        "The disk of node {0} has stalled",
                        context.options().node())
                : problem;
    }

    private void control() {
        try {
            context.group().status().ifPresent(this::control);
            controlProblem.set(Text.EMPTY);
        } catch (WaystationException e) {
            recordProblem(controlProblem, e);
        }
    }

    private void control(SiteStatus own) {
        availability.step(own);
        splitBrain.step(own);
        startupWait.step(own);
        context.lastKnownPeer()
                .ifPresent(peer ->
                        context.group()
                                .authority()
                                .observeFeatureLevel(peer.status().featureLevel()));
        try {
            // Call linkIfNew before observePeer, which allows a newly started primary to accept
            // writes. This order ensures that a new group's log begins with the record that starts
            // its first site epoch.
            context.peer().ifPresent(peer -> linkIfNew(own, peer.status()));
        } finally {
            observePeer(own);
        }
        primary.step(own);
        if (own.isMaster() && own.role() == SiteRole.PRIMARY && primary.hasEnded(own.epoch())) {
            LinkOptions options = context.options();
            throw new WaystationException(
                    Category.RETRY,
                    "Site %s gets no lease, because the voters know that its epoch %s has ended. If site %s does not accept writes, run %s"
                            .formatted(
                                    options.site(),
                                    own.epoch().number(),
                                    options.peerSite(),
                                    Advice.failover(options.site(), context.name())));
        }
        // Never fail over automatically if this site's log has diverged from the primary's. The
        // voters can limit the data loss only if this log is a prefix of the primary's.
        if (!fetcher.hasDiverged(own)) {
            failover.promoteIfPrimaryIsLost();
        }
        newGroups.claimIfSurvivor(own);
        // This comes last, because the epochs and leases of such a site still count.
        context.peer().ifPresent(ReplicaView::requireSupported);
    }

    private void linkIfNew(SiteStatus own, SiteStatus peer) {
        if (!own.isMaster() || own.role() != SiteRole.UNLINKED || peer.epoch().isLinked()) {
            return;
        }
        Check.input(
                peer.role() == SiteRole.MIRROR,
                "Both sites accept writes: set dr.primary to the same site on all nodes");
        SiteAuthority authority = context.group().authority();
        try {
            LogPoint end = Workers.await(authority.pause(Switchover.PAUSE_MS));
            Workers.await(authority.assign(context.options().site(), end));
            LOG.info("Group {} is linked to site {}", context.name(), context.options().peerSite());
        } finally {
            authority.resume();
        }
    }

    private void observePeer(SiteStatus own) {
        SiteAuthority authority = context.group().authority();
        Optional<ReplicaView> master = context.peer().filter(startupWait::isCurrent);
        Optional<ReplicaView> known = master.or(context::lastKnownPeer);
        if (known.isEmpty()) {
            return;
        }
        SiteStatus peer = known.get().status();
        boolean isSameLog = !own.epoch().isLinked() || own.epoch().logId() == peer.epoch().logId();
        int epoch = isSameLog ? peer.epoch().number() : 0;
        // A report from any replica of the other site can prove that a later site epoch exists.
        // Only a report from that site's master can prove that none exists.
        boolean isAboutToLink =
                own.role() == SiteRole.UNLINKED
                        && !own.isMaster()
                        && own.committed().position() == 0;
        if ((master.isPresent() && !isAboutToLink) || epoch > own.epoch().number()) {
            boolean serves = isSameLog && master.filter(ReplicaView::isPrimary).isPresent();
            authority.observe(
                    epoch,
                    serves ? peer.address() : "",
                    known.get().node().zone(),
                    known.get().group().externalAddress());
        }
    }

    private void transfer() {
        Runnable progressed = () -> transferProblem.set(Text.EMPTY);
        try {
            snapshots.expire();
            context.group().status().ifPresent(newGroups::register);
            if (seeding.step(progressed)) {
                fetcher.forgetDivergence();
            } else {
                fetcher.follow(progressed);
            }
            progressed.run();
        } catch (WaystationException e) {
            recordProblem(transferProblem, e);
            context.workers()
                    .pause(e.category() == Category.RETRY ? STEP_INTERVAL_MS : ERROR_BACKOFF_MS);
        }
    }

    private void recordProblem(AtomicReference<Text> problem, WaystationException failure) {
        Text message = Text.of(failure);
        if (!message.equals(problem.getAndSet(message)) && context.workers().pause(0)) {
            LOG.warn("DR link of group {}: {}", context.name(), message);
        }
    }

    @Override
    public void close() {
        context.workers().close();
        seeding.close();
        snapshots.close();
    }
}
