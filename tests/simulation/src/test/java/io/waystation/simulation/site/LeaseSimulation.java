package io.waystation.simulation.site;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.LeaseHolder;
import io.waystation.drlink.lease.SiteQuorum;
import io.waystation.drlink.lease.SiteVoter;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.lease.VoteStore;
import io.waystation.simulation.env.EventLoop;
import io.waystation.spi.site.SiteAuthority;
import io.waystation.spi.site.SiteEpoch;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Simulates the lease that decides which disaster recovery site may write. It runs the real lease
 * holder, quorum and voter code in virtual time, with partitions, delays, restarts and clock drift.
 * Each site's log is modelled only as a byte count.
 */
final class LeaseSimulation {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long LEASE_NS = 10 * SECOND;
    private static final long LOSS_MAX = 1_000;
    private static final SiteEpoch EPOCH = new SiteEpoch(7, 1, "a", 0, 0, -1);

    /** Deliberate protocol bugs that the checks must detect. */
    enum Bug {
        NONE,
        VOTES_NOT_DURABLE,
        PROMISE_TOO_SHORT,
        WITNESS_NOT_ASKED,
        LOSS_NOT_CHECKED
    }

    enum NetworkLink {
        PRIMARY_MIRROR,
        PRIMARY_WITNESS,
        MIRROR_WITNESS
    }

    final Set<String> violations = new TreeSet<>();
    boolean isPromoted;
    long refusedWrites;

    private final EventLoop loop = new EventLoop();
    private final SplittableRandom random;
    private final Bug bug;
    private final Set<NetworkLink> brokenLinks = new HashSet<>();
    private final List<Machine> voters;
    private LeaseHolder holder;
    private SiteAuthority.Permit permit;
    private long written;
    private long mirrored;

    LeaseSimulation(long seed, Bug bug) {
        this.random = new SplittableRandom(seed);
        this.bug = bug;
        voters = Stream.generate(Machine::new).limit(4).toList();
        restartPrimary();
        every(SECOND / 2, this::renew);
        every(SECOND / 10, this::write);
        every(SECOND / 2, this::tryFailover);
        runSeconds(15);
        refusedWrites = 0;
    }

    LeaseSimulation withRandomFaults() {
        every(
                4 * SECOND,
                () -> {
                    NetworkLink link =
                            NetworkLink.values()[random.nextInt(NetworkLink.values().length)];
                    switch (random.nextInt(6)) {
                        case 0 -> voters.get(random.nextInt(voters.size())).restart();
                        case 1 -> restartPrimary();
                        case 2, 3 -> brokenLinks.add(link);
                        default -> brokenLinks.remove(link);
                    }
                });
        return this;
    }

    LeaseSimulation partition(NetworkLink... links) {
        brokenLinks.addAll(List.of(links));
        return this;
    }

    LeaseSimulation runSeconds(int seconds) {
        loop.runUntil(loop.nowNs() + seconds * SECOND);
        return this;
    }

    private void restartPrimary() {
        holder =
                new LeaseHolder(
                        quorum(NetworkLink.PRIMARY_WITNESS, NetworkLink.PRIMARY_MIRROR),
                        loop::nowNs,
                        LEASE_NS);
        permit = new SiteAuthority.Permit(1, 0, 0);
    }

    private void renew() {
        holder.renew(
                EPOCH,
                (written - mirrored < LOSS_MAX / 2 ? mirrored : written) + LOSS_MAX,
                granted -> permit = granted);
    }

    private void write() {
        long next = written + random.nextInt(1, 10);
        if (loop.nowNs() >= permit.untilNs() || next > permit.bytesLimit()) {
            refusedWrites++;
        } else {
            written = next;
            if (isPromoted) {
                violations.add("both sites write");
            }
        }
        if (!isPromoted && !brokenLinks.contains(NetworkLink.PRIMARY_MIRROR)) {
            mirrored = written;
        }
    }

    /**
     * Attempts a failover. The simulation calls this continuously, because safety must not depend
     * on when the mirror site detects a failure of the primary.
     */
    private void tryFailover() {
        SiteQuorum quorum = quorum(NetworkLink.MIRROR_WITNESS, null);
        if (bug == Bug.WITNESS_NOT_ASKED) {
            quorum =
                    new SiteQuorum(
                            ballot -> CompletableFuture.completedFuture(Vote.ACCEPTED),
                            quorum.mirrorNodes());
        }
        if (isPromoted) {
            return;
        }
        var unused =
                quorum.revoke(
                                EPOCH.logId(),
                                1,
                                bug == Bug.LOSS_NOT_CHECKED ? Ballot.ANY_LOSS : mirrored + LOSS_MAX)
                        .thenAccept(
                                vote -> {
                                    isPromoted |= vote == Vote.ACCEPTED;
                                    if (isPromoted && written - mirrored > LOSS_MAX) {
                                        violations.add("too much is lost");
                                    }
                                });
    }

    private SiteQuorum quorum(NetworkLink toWitness, NetworkLink toMirror) {
        return new SiteQuorum(
                voters.getFirst().over(toWitness),
                voters.stream().skip(1).map(voter -> voter.over(toMirror)).toList());
    }

    private void every(long intervalNs, Runnable task) {
        loop.after(
                intervalNs,
                () -> {
                    task.run();
                    every(intervalNs, task);
                });
    }

    private final class Machine implements VoteStore {
        private final double clockRate = random.nextDouble(0.95, 1.05);
        private VoteStore.Promise disk = VoteStore.Promise.NONE;
        private SiteVoter voter;

        Machine() {
            restart();
        }

        void restart() {
            voter =
                    new SiteVoter(
                            this,
                            () -> (long) (loop.nowNs() * clockRate),
                            bug == Bug.PROMISE_TOO_SHORT ? LEASE_NS / 2 : LEASE_NS);
        }

        SiteQuorum.Member over(NetworkLink link) {
            return ballot -> {
                CompletableFuture<Vote> result = new CompletableFuture<>();
                loop.after(5 * SECOND, () -> result.complete(Vote.UNREACHABLE));
                deliver(
                        link,
                        () -> {
                            Vote vote = voter.vote(ballot);
                            deliver(link, () -> result.complete(vote));
                        });
                return result;
            };
        }

        private void deliver(NetworkLink link, Runnable arrival) {
            if (!brokenLinks.contains(link)) {
                loop.after(
                        random.nextLong(random.nextInt(50) == 0 ? 15 * SECOND : SECOND / 20),
                        arrival);
            }
        }

        @Override
        public VoteStore.Promise read(long logId) {
            return disk;
        }

        @Override
        public void write(long logId, VoteStore.Promise promise) {
            if (bug != Bug.VOTES_NOT_DURABLE) {
                disk = promise;
            }
        }
    }
}
