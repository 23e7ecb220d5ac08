package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.SiteVoter;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.lease.VoteFiles;
import io.waystation.internal.site.SiteEpoch;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Sequences of ballots that random simulation rarely produces. */
@Tag("dr")
class SiteVoterTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final SiteEpoch EPOCH = new SiteEpoch(7, 1, "a", 0, 0, -1);

    @TempDir private Path directory;
    private long nowNs;
    private SiteVoter voter;

    @BeforeEach
    void restart() {
        voter = new SiteVoter(new VoteFiles(directory), () -> nowNs);
    }

    @Test
    void aRestartedVoterRemembersTheLongestLease() {
        grant(8, 100, 100);
        grant(2, 100, 100);
        restart();
        assertEquals(Vote.LEASED, revokeAfter(8, 100));
        assertEquals(Vote.ACCEPTED, revokeAfter(1, 100));
    }

    @Test
    void aShortLeaseDoesNotEndALongerOneOfTheReleasedProtocol() {
        voter.vote(new Ballot(Ballot.Motion.GRANT, EPOCH.logId(), EPOCH.number(), 1_000));
        grant(2, 100, 100);
        assertEquals(Vote.LEASED, revokeAfter(10, 100));
        assertEquals(Vote.ACCEPTED, revokeAfter(1, 100));
    }

    @Test
    void aVoterWithoutStateAssumesTheLongestLeaseAndAnyLoss() {
        assertEquals(Vote.LEASED, revokeAfter(10, 100));
        assertEquals(Vote.MAY_LOSE_WRITES, revokeAfter(1, 100));
    }

    @Test
    void aDelayedGrantDoesNotUndoAWaiver() {
        grant(2, -1, 100);
        grant(2, 100, 150);
        assertEquals(Vote.MAY_LOSE_WRITES, revokeAfter(3, 150));
        grant(2, 151, 160);
        assertEquals(Vote.MAY_LOSE_WRITES, revokeAfter(3, 159));
        assertEquals(Vote.ACCEPTED, revokeAfter(0, 160));
    }

    @Test
    void theWaiverOfARestoredPrimaryEndsALaterPeriod() {
        grant(2, 500, 600);
        grant(2, -1, 100);
        assertEquals(Vote.MAY_LOSE_WRITES, revokeAfter(3, 600));
    }

    private void grant(int leaseS, long synchronousFrom, long position) {
        assertEquals(
                Vote.ACCEPTED,
                voter.vote(Ballot.grant(EPOCH, 1_000, leaseS * SECOND, synchronousFrom, position)));
    }

    private Vote revokeAfter(int seconds, long mirrorPosition) {
        nowNs += seconds * SECOND;
        return voter.vote(Ballot.revokeWithoutLoss(EPOCH, mirrorPosition));
    }
}
