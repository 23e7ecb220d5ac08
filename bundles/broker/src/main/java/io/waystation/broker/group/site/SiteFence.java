package io.waystation.broker.group.site;

import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.mastership.Reach;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Decides whether this disaster-recovery site may serve a group. The decision is based on the
 * group's log, the node's settings and the reports of the link to the other site. Changed on the
 * group's executor; readable on any thread.
 */
public final class SiteFence {
    /**
     * A replica that has not run for this long may have been taken for lost, like a stopped one.
     */
    private static final long FROZEN_NS = TimeUnit.SECONDS.toNanos(20);

    private final SiteState state;
    private final NodeClock clock;
    private final BooleanSupplier isMaster;
    private volatile SiteSetup setup = SiteSetup.NONE;
    private volatile Peer peer = new Peer(0, "", "", "");
    private volatile SiteAuthority.Permit permit = new SiteAuthority.Permit(-1, 0, 0);
    private volatile boolean isWaitingForPeer;
    private volatile long waitingSinceNs;
    private volatile long runningNs;
    private volatile ReadLease readLease = new ReadLease(-1, 0);
    private volatile long positionFloor;
    private volatile int peerFeatureLevel;

    private record ReadLease(int epoch, long untilNs) {}

    private record Peer(
            int epoch, String primaryAddress, String primaryZone, String externalAddress) {}

    SiteFence(SiteState state, NodeClock clock, BooleanSupplier isMaster) {
        this.isMaster = isMaster;
        this.state = state;
        this.clock = clock;
        runningNs = clock.monotonicNs();
    }

    /**
     * Must be called about once a second. After a freeze, it starts the wait for the other site.
     */
    public void noteRunning() {
        if (wasFrozen()) {
            restartWait();
        }
        runningNs = clock.monotonicNs();
    }

    /** The sends that have waited during a freeze may come before {@link #noteRunning}. */
    private boolean wasFrozen() {
        return waitsWithoutLimit() && clock.monotonicNs() - runningNs > FROZEN_NS;
    }

    private boolean waitsWithoutLimit() {
        return setup.hasPeer() && setup.startupWaitMs() < 0;
    }

    /**
     * Applies the node's disaster-recovery settings. Call it before a replication strategy is
     * attached.
     */
    public void configure(SiteSetup settings) {
        setup = settings;
        waitingSinceNs = clock.monotonicNs();
        isWaitingForPeer = settings.hasPeer();
    }

    /** Applies changed settings to a running group. */
    void reconfigure(SiteSetup next) {
        // A site that was the primary continues at once. One that becomes the primary only because
        // it has learned its configuration must first look for the other site, as after a restart.
        boolean mustWait = next.hasPeer() && !(setup.isKnown() && isOwner());
        if (mustWait && (!setup.hasPeer() || !setup.site().equals(next.site()))) {
            waitingSinceNs = clock.monotonicNs();
            isWaitingForPeer = true;
        }
        // A wait that has timed out must not resume because the new settings have no limit.
        if (!mustWait && hasWaitedEnough()) {
            isWaitingForPeer = false;
        }
        boolean losesPeer = setup.hasPeer() && !next.hasPeer();
        setup = next;
        if (losesPeer) {
            isWaitingForPeer = false;
            peerFeatureLevel = 0;
            permit = new SiteAuthority.Permit(-1, 0, 0);
        }
    }

    /** Returns whether this site is the primary, and this replica has no valid site lease. */
    public boolean lacksLease() {
        SiteAuthority.Permit held = permit;
        ReadLease shared = readLease;
        return role() == SiteRole.PRIMARY
                && !isValid(held.epoch(), held.untilNs())
                && (isMaster.getAsBoolean() || !isValid(shared.epoch, shared.untilNs));
    }

    /** Returns the group's current disaster-recovery settings. */
    public SiteSetup setup() {
        return setup;
    }

    /** Returns this site's disaster-recovery role for the group. */
    public SiteRole role() {
        SiteEntry entry = state.entry();
        SiteEpoch epoch = entry.epoch();
        if (entry.isStale()) {
            return SiteRole.STALE;
        }
        if (!setup.site().equals(primary(epoch))) {
            return SiteRole.MIRROR;
        }
        if (peer.epoch > epoch.number()) {
            return SiteRole.FENCED;
        }
        return epoch.isLinked() ? SiteRole.PRIMARY : SiteRole.UNLINKED;
    }

    /**
     * Returns whether this site is the group's primary, even if it is temporarily unable to write.
     */
    public boolean isOwner() {
        SiteRole role = role();
        return role == SiteRole.PRIMARY || role == SiteRole.UNLINKED;
    }

    /**
     * Returns whether the record at a log position was written by this site during the current site
     * epoch.
     */
    public boolean hasWritten(long position) {
        SiteEpoch epoch = state.epoch();
        return !epoch.isLinked()
                || (epoch.primary().equals(setup.site()) && position > epoch.position());
    }

    /**
     * Returns the client address of the master at the other site, or an empty string if it is
     * unknown or that site is not the primary.
     */
    public String primaryAddress() {
        Peer known = peer;
        return setup.hasPeer() && !isOwner() && known.epoch >= state.epoch().number()
                ? known.primaryAddress
                : "";
    }

    /** Returns the zone of the master at {@link #primaryAddress}. */
    public String primaryZone() {
        return peer.primaryZone;
    }

    /** Returns the external address of the master at {@link #primaryAddress}; may be empty. */
    public String primaryExternalAddress() {
        return peer.externalAddress;
    }

    /** Returns why clients may not read the group's messages on this node, or null if they may. */
    public @Nullable String readRefusal() {
        if (state.isObsolete()) {
            return Objects.requireNonNullElse(roleRefusal(), "this site's log is out of date");
        }
        ReadLease lease = readLease;
        return !isMaster.getAsBoolean() && isValid(lease.epoch, lease.untilNs)
                ? roleRefusal()
                : writeRefusal();
    }

    private boolean isValid(int epoch, long untilNs) {
        return epoch == state.epoch().number() && clock.monotonicNs() - untilNs < 0;
    }

    /**
     * Adjusts the controller's log position limits to this site's role. On a mirror, the lower
     * limit is removed, so that an unclean election leaves no offset gap. The mirror fetches the
     * lost records from the primary again, and writes the gap only if it becomes the primary
     * itself.
     */
    public Reach localize(Reach decided) {
        positionFloor = decided.start();
        return isOwner() ? decided : new Reach(0, decided.limit());
    }

    /**
     * Returns the lowest log position at which the controller allows this site to write new
     * records.
     */
    long positionFloor() {
        return positionFloor;
    }

    /**
     * Returns the throttling factor for local writes. It rises linearly from 0 at the throttling
     * threshold to 1 at {@link #bytesLimit}.
     *
     * @param bytes the log's byte count, as in {@link io.waystation.internal.site.LogPoint#bytes}
     */
    double throttling(long bytes) {
        SiteAuthority.Permit held = permit;
        if (held.throttledBytes() == 0
                || !setup.hasPeer()
                || held.epoch() != state.epoch().number()) {
            return 0;
        }
        return Math.clamp(1 - (double) (held.bytesLimit() - bytes) / held.throttledBytes(), 0, 1);
    }

    void permitReads(int epoch, long untilNs) {
        readLease = new ReadLease(epoch, untilNs);
    }

    private @Nullable String roleRefusal() {
        if (!setup.isKnown()) {
            return "this node is waiting for the site configuration from the controller";
        }
        return switch (role()) {
            case PRIMARY, UNLINKED ->
                    wasFrozen() || (isWaitingForPeer && !hasWaitedEnough())
                            ? SiteStatus.AWAITING_OTHER_SITE
                            : null;
            case FENCED -> "this site is fenced: the other site has a later epoch of the group";
            case MIRROR, STALE ->
                    "the group's primary is site "
                            + primary(state.epoch())
                            + (setup.site().isEmpty()
                                    ? ", and dr.site is not set on this node"
                                    : "; this site is its mirror");
        };
    }

    /** Returns why the master of this site may not write, or null if it may. */
    public @Nullable String writeRefusal() {
        String refusal = roleRefusal();
        if (refusal != null || !setup.requiresLease() || !state.epoch().isLinked()) {
            return refusal;
        }
        SiteAuthority.Permit held = permit;
        return isValid(held.epoch(), held.untilNs())
                ? null
                : "this site has no lease from the witness or the other site";
    }

    /**
     * Returns the limit that the disaster-recovery link sets on local writes, as the highest
     * allowed value of {@link io.waystation.internal.site.LogPoint#bytes}.
     */
    long bytesLimit() {
        SiteAuthority.Permit held = permit;
        return setup.hasPeer() && held.epoch() == state.epoch().number()
                ? held.bytesLimit()
                : Long.MAX_VALUE;
    }

    void observe(int epoch, String primaryAddress, String primaryZone, String externalAddress) {
        if (epoch > peer.epoch || (epoch == peer.epoch && !primaryAddress.isEmpty())) {
            peer = new Peer(epoch, primaryAddress, primaryZone, externalAddress);
        }
        endStartupWait();
    }

    int peerEpoch() {
        return peer.epoch;
    }

    void observeFeatureLevel(int level) {
        peerFeatureLevel = level;
    }

    /**
     * Returns whether the other site has reported at least the given feature level. Returns true if
     * there is no other site.
     */
    public boolean peerSupports(FeatureLevel level) {
        return !setup.hasPeer() || peerFeatureLevel >= level.number();
    }

    void restartWait() {
        if (waitsWithoutLimit()) {
            isWaitingForPeer = true;
        }
    }

    void endStartupWait() {
        isWaitingForPeer = false;
    }

    void permit(SiteAuthority.Permit next) {
        permit = next;
    }

    /**
     * Returns whether this site has waited long enough at startup for contact with the other site.
     *
     * <p>The wait never times out if a disaster-recovery witness is configured and the log is not
     * linked to the other site. Such a log needs no lease from the witness, so only this wait
     * prevents writes to it. The log may come from an empty disk or an old backup that replaced a
     * linked log, and the mirror site may have been promoted since.
     */
    private boolean hasWaitedEnough() {
        long limitNs = TimeUnit.MILLISECONDS.toNanos(setup.startupWaitMs());
        return limitNs >= 0
                && clock.monotonicNs() - waitingSinceNs >= limitNs
                && !(setup.requiresLease() && !state.epoch().isLinked());
    }

    private String primary(SiteEpoch epoch) {
        return epoch.isLinked() ? epoch.primary() : setup.initialPrimary();
    }
}
