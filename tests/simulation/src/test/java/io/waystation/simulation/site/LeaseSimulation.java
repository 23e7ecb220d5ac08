package io.waystation.simulation.site;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.LeaseHolder;
import io.waystation.drlink.lease.SiteQuorum;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.stream.Confirmation;
import io.waystation.drlink.sync.ModeController;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.simulation.env.EventLoop;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Simulates the protocol that decides which disaster recovery site may write, and when the primary
 * waits for its mirror. It runs the real mode controller, lease holder, quorum and voter code in
 * virtual time, with partitions, delays, restarts and clock drift. Each site's log is modelled only
 * as a byte count.
 */
final class LeaseSimulation {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long LOSS_MAX = 1_000;
    private static final SiteEpoch EPOCH = new SiteEpoch(7, 1, "a", 0, 0, -1);

    /** Deliberate protocol bugs that the checks must detect. */
    enum Bug {
        NONE,
        VOTES_NOT_DURABLE,
        PROMISE_TOO_SHORT,
        WITNESS_NOT_ASKED,
        LOSS_NOT_CHECKED,
        WAIVER_NOT_AWAITED,
        LAST_BALLOT_WINS,
        MIRROR_POSITION_NOT_CHECKED,
        TAKEOVER_NOT_SUSPENDED
    }

    enum NetworkLink {
        PRIMARY_MIRROR,
        PRIMARY_WITNESS,
        MIRROR_WITNESS
    }

    /** The voters as one site has configured them. */
    private record Voters(SimulatedSiteVoter witness, List<SimulatedSiteVoter> mirrorNodes) {
        List<SimulatedSiteVoter> all() {
            return Stream.concat(Stream.of(witness), mirrorNodes.stream()).toList();
        }
    }

    final Set<String> violations = new TreeSet<>();
    boolean isPromoted;
    long refusedWrites;

    private final EventLoop loop = new EventLoop();
    private final SplittableRandom random;
    private final Bug bug;
    private final Set<NetworkLink> brokenLinks = new HashSet<>();
    private Voters atPrimary;
    private Voters atMirror;
    private boolean isPaused;
    private boolean isChangingVoters;
    private boolean isTakeoverSuspended;
    private ModeController.Policy policy = new ModeController.Policy(false, true, 2 * SECOND);
    private boolean isSyncAtMirror;
    private long leaseNs = Ballot.LEASE_NS_MAX;
    private Master master;
    private Master deposed;
    private long written;
    private long acknowledged;
    private long mirrored;
    private long synchronousFrom = -1;

    LeaseSimulation(long seed, Bug bug) {
        this.random = new SplittableRandom(seed);
        this.bug = bug;
        atPrimary = new Voters(newVoter(), Stream.generate(this::newVoter).limit(3).toList());
        atMirror = atPrimary;
        master = new Master();
        every(SECOND / 2, this::renew);
        every(SECOND / 10, this::write);
        every(SECOND / 2, this::tryFailover);
        runSeconds(15);
        refusedWrites = 0;
    }

    /** Sets the mode to sync at both sites, and lets it take effect. */
    LeaseSimulation synchronous(boolean mayContinue) {
        policy = new ModeController.Policy(true, mayContinue, policy.timeoutNs());
        isSyncAtMirror = true;
        return runSeconds(20);
    }

    LeaseSimulation withRandomFaults() {
        every(
                4 * SECOND,
                () -> {
                    NetworkLink link = pick(List.of(NetworkLink.values()));
                    switch (random.nextInt(6)) {
                        case 0 -> pick(atMirror.all()).restart();
                        case 1 -> master = new Master();
                        case 2, 3 -> brokenLinks.add(link);
                        default -> brokenLinks.remove(link);
                    }
                });
        return this;
    }

    /** Adds changes of the settings and of the voters, lost disks and deposed masters. */
    LeaseSimulation withRandomChanges() {
        every(
                3 * SECOND,
                () -> {
                    switch (random.nextInt(9)) {
                        case 0 -> leaseNs = random.nextLong(SECOND, Ballot.LEASE_NS_MAX);
                        // The mirror never hears of this change.
                        case 1 ->
                                policy =
                                        new ModeController.Policy(
                                                isSyncAtMirror && random.nextInt(4) > 0,
                                                random.nextBoolean(),
                                                policy.timeoutNs());
                        case 2 -> replaceDisk(pick(atMirror.all()));
                        case 3 -> deposeMaster();
                        case 4 ->
                                mirrored = isSyncAtMirror && !isPromoted ? mirrored / 2 : mirrored;
                        case 5 -> replaceWitness();
                        case 6 -> addOrRemoveMirrorNode();
                        case 7 -> heal();
                        default -> deposed = null;
                    }
                });
        return this;
    }

    LeaseSimulation partition(NetworkLink... links) {
        brokenLinks.addAll(List.of(links));
        return this;
    }

    LeaseSimulation pausePrimary(int seconds) {
        isPaused = true;
        runSeconds(seconds);
        isPaused = false;
        return this;
    }

    /** Returns whether the witness regards the link as asynchronous. */
    boolean isWaived() {
        return !atPrimary.witness.promise().isSynchronous();
    }

    LeaseSimulation heal() {
        brokenLinks.clear();
        return this;
    }

    LeaseSimulation runSeconds(int seconds) {
        loop.runUntil(loop.nowNs() + seconds * SECOND);
        return this;
    }

    /** Returns the bytes that the primary has acknowledged and the mirror lacks. */
    long unmirrored() {
        return Math.max(0, acknowledged - mirrored);
    }

    /** Elects a new master, while the old one goes on sending ballots about its outdated log. */
    private void deposeMaster() {
        deposed = master;
        master = new Master();
    }

    /**
     * A lost revocation, and a deposed master that reaches an empty voter first, are known limits.
     */
    private void replaceDisk(SimulatedSiteVoter voter) {
        if (!voter.promise().isRevoked()) {
            deposed = null;
            voter.replaceDisk();
        }
    }

    private void replaceWitness() {
        if (!isChangingVoters && !atMirror.witness.promise().isRevoked()) {
            isTakeoverSuspended = bug != Bug.TAKEOVER_NOT_SUSPENDED;
            changeVoters(new Voters(newVoter(), atMirror.mirrorNodes));
        }
    }

    private void addOrRemoveMirrorNode() {
        if (!isChangingVoters) {
            List<SimulatedSiteVoter> nodes = new ArrayList<>(atMirror.mirrorNodes);
            if (nodes.size() == 3) {
                nodes.add(newVoter());
            } else {
                nodes.remove(pick(nodes));
            }
            changeVoters(new Voters(atMirror.witness, nodes));
        }
    }

    /**
     * Lets each site adopt the voters at its own time. The change ends one lease after both have.
     */
    private void changeVoters(Voters next) {
        if (isPromoted) {
            return;
        }
        isChangingVoters = true;
        deposed = null;
        long primaryNs = random.nextLong(20 * SECOND);
        long mirrorNs = random.nextLong(20 * SECOND);
        loop.after(primaryNs, () -> atPrimary = isPromoted ? atPrimary : next);
        loop.after(mirrorNs, () -> atMirror = next);
        loop.after(
                Math.max(primaryNs, mirrorNs) + Ballot.LEASE_NS_MAX,
                () -> {
                    isChangingVoters = false;
                    isTakeoverSuspended = false;
                });
    }

    private void renew() {
        if (!isPaused) {
            master.renew();
        }
        if (deposed != null) {
            deposed.renew();
        }
    }

    private void write() {
        if (isPaused) {
            return;
        }
        master.step();
        long next = written + random.nextInt(1, 10);
        boolean isLeased = loop.nowNs() < master.permit.untilNs();
        if (!isLeased || next > master.permit.bytesLimit()) {
            refusedWrites++;
        } else {
            written = next;
            if (isPromoted) {
                violations.add("both sites write");
            }
        }
        if (!isPromoted && !brokenLinks.contains(NetworkLink.PRIMARY_MIRROR)) {
            mirrored = written;
            master.latest = new Confirmation(EPOCH, point(mirrored), loop.nowNs());
        }
        if (isLeased) {
            acknowledged = synchronousFrom < 0 ? written : Math.max(acknowledged, mirrored);
        }
    }

    /**
     * Attempts a failover. The simulation calls this continuously, because safety must not depend
     * on when the mirror site detects a failure of the primary.
     */
    private void tryFailover() {
        if (isPromoted || isTakeoverSuspended) {
            return;
        }
        SiteQuorum quorum = quorum(atMirror, NetworkLink.MIRROR_WITNESS, null);
        if (bug == Bug.WITNESS_NOT_ASKED) {
            quorum =
                    new SiteQuorum(
                            ballot -> CompletableFuture.completedFuture(Vote.ACCEPTED),
                            quorum.mirrorNodes());
        }
        long end = mirrored;
        boolean isSync = isSyncAtMirror;
        Ballot ballot =
                isSync
                        ? Ballot.revokeWithoutLoss(
                                EPOCH,
                                bug == Bug.MIRROR_POSITION_NOT_CHECKED ? Long.MAX_VALUE : end)
                        : new Ballot(
                                Ballot.Motion.REVOKE,
                                EPOCH.logId(),
                                1,
                                bug == Bug.LOSS_NOT_CHECKED ? Ballot.ANY_LOSS : end + LOSS_MAX);
        var _ =
                quorum.revoke(ballot)
                        .thenAccept(vote -> {
                            // A rollback replaces the master that asked.
                            if (vote == Vote.ACCEPTED && !isTakeoverSuspended && mirrored >= end) {
                                promote(isSync);
                            }
                        });
    }

    private void promote(boolean isSync) {
        isPromoted = true;
        if (isSync && unmirrored() > 0) {
            violations.add("an acknowledged write is lost");
        } else if (!isSync && written - mirrored > LOSS_MAX) {
            violations.add("too much is lost");
        }
    }

    private SiteQuorum quorum(Voters voters, NetworkLink toWitness, NetworkLink toMirror) {
        return new SiteQuorum(
                voters.witness.over(arrival -> deliver(toWitness, arrival)),
                voters.mirrorNodes.stream()
                        .map(voter -> voter.over(arrival -> deliver(toMirror, arrival)))
                        .toList());
    }

    private void deliver(NetworkLink link, Runnable arrival) {
        if (!brokenLinks.contains(link)) {
            loop.after(
                    random.nextLong(random.nextInt(50) == 0 ? 15 * SECOND : SECOND / 20), arrival);
        }
    }

    private SimulatedSiteVoter newVoter() {
        return new SimulatedSiteVoter(loop, random, bug);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static LogPoint point(long position) {
        return new LogPoint(position, 0, 0, position);
    }

    private void every(long intervalNs, Runnable task) {
        loop.after(
                intervalNs,
                () -> {
                    task.run();
                    every(intervalNs, task);
                });
    }

    /** One mastership at the primary site. */
    private final class Master implements ModeController.Log {
        private final LeaseHolder holder = new LeaseHolder(loop::nowNs);
        private SiteStatus status = status();
        private final ModeController controller = new ModeController(loop::nowNs, this, status);
        private SiteAuthority.Permit permit = new SiteAuthority.Permit(1, 0, 0);
        private Confirmation latest;

        private SiteStatus status() {
            return new SiteStatus(
                    SiteRole.PRIMARY,
                    EPOCH,
                    point(written),
                    true,
                    "",
                    "",
                    3,
                    point(acknowledged),
                    synchronousFrom,
                    0);
        }

        void step() {
            status = status();
            long waived = -1;
            for (SimulatedSiteVoter voter : atPrimary.all()) {
                waived = Math.max(waived, voter.promise().waived());
            }
            controller.step(
                    status,
                    policy,
                    new ModeController.Peers(
                            latest,
                            bug == Bug.WAIVER_NOT_AWAITED
                                    || holder.isWaived(EPOCH, synchronousFrom),
                            waived));
        }

        void renew() {
            holder.renew(
                    quorum(atPrimary, NetworkLink.PRIMARY_WITNESS, NetworkLink.PRIMARY_MIRROR),
                    controller.grant(
                            status,
                            (written - mirrored < LOSS_MAX / 2 ? mirrored : written) + LOSS_MAX,
                            leaseNs),
                    granted -> permit = granted);
        }

        @Override
        public Future<?> requireMirror() {
            return commit(() -> true, () -> synchronousFrom = written);
        }

        @Override
        public Future<?> waiveMirror(long period) {
            return commit(() -> synchronousFrom == period, () -> synchronousFrom = -1);
        }

        /** Appends a mode record after a delay, unless this master may no longer write by then. */
        private Future<?> commit(BooleanSupplier condition, Runnable change) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            loop.after(
                    random.nextLong(SECOND / 2),
                    () -> {
                        if (equals(master)
                                && loop.nowNs() < permit.untilNs()
                                && condition.getAsBoolean()) {
                            written++;
                            change.run();
                        }
                        done.complete(true);
                    });
            return done;
        }
    }
}
