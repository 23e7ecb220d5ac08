package io.waystation.simulation.site;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.SiteQuorum;
import io.waystation.drlink.lease.SiteVoter;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.lease.VoteStore;
import io.waystation.simulation.env.EventLoop;
import io.waystation.simulation.site.LeaseSimulation.Bug;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A real voter with a simulated disk and a drifting clock. */
final class SimulatedSiteVoter implements VoteStore {
    private final EventLoop loop;
    private final Bug bug;
    private final double clockRate;
    private VoteStore.Promise disk = VoteStore.Promise.NONE;
    private SiteVoter voter;
    private int disks;

    SimulatedSiteVoter(EventLoop loop, SplittableRandom random, Bug bug) {
        this.loop = loop;
        this.bug = bug;
        clockRate = random.nextDouble(0.95, 1.05);
        restart();
    }

    void restart() {
        voter = new SiteVoter(this, () -> (long) (loop.nowNs() * clockRate));
    }

    /** Restarts with an empty disk. Ballots in transit are lost with their connections. */
    void replaceDisk() {
        disk = VoteStore.Promise.NONE;
        disks++;
        restart();
    }

    VoteStore.Promise promise() {
        return disk;
    }

    /** Returns a connection whose messages the given network delivers, delays or drops. */
    SiteQuorum.Member over(Consumer<Runnable> network) {
        return ballot -> {
            CompletableFuture<Vote> result = new CompletableFuture<>();
            loop.after(TimeUnit.SECONDS.toNanos(5), () -> result.complete(Vote.UNREACHABLE));
            int addressed = disks;
            network.accept(() -> {
                if (addressed == disks) {
                    Vote vote = vote(ballot);
                    network.accept(() -> result.complete(vote));
                }
            });
            return result;
        };
    }

    private Vote vote(Ballot ballot) {
        if (bug == Bug.LAST_BALLOT_WINS
                && ballot.synchronousFrom() >= 0
                && ballot.synchronousFrom() <= disk.waived()) {
            disk =
                    new Promise(
                            disk.epoch(),
                            disk.isRevoked(),
                            disk.bytesLimit(),
                            disk.leaseNs(),
                            -1,
                            -1);
            restart();
        }
        return voter.vote(
                bug == Bug.PROMISE_TOO_SHORT
                        ? new Ballot(
                                ballot.motion(),
                                ballot.logId(),
                                ballot.epoch(),
                                ballot.bytes(),
                                ballot.leaseNs() / 2,
                                ballot.synchronousFrom(),
                                ballot.position())
                        : ballot);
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
