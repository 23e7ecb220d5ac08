package io.waystation.broker.group.batch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CommitDelayTest {

    private final CommitDelay delay = new CommitDelay();
    private long nowNs = -5_000_000;

    @Test
    void waitsForTheRecentSendersAsLongAsACommitTakes() {
        commit(100, 5, 400);
        assertEquals(400, remainingUs(4));
        assertEquals(0, remainingUs(5));
        nowNs += 300_000;
        assertEquals(100, remainingUs(1));
        nowNs += 100_000;
        assertEquals(0, remainingUs(1));
    }

    @Test
    void neitherASlowDiskNorManySendersExceedTheLimits() {
        commit(100, 1_000, 500_000);
        assertEquals(2_000, remainingUs(5));
        assertEquals(0, remainingUs(6));
    }

    @Test
    void twoSendersDoNotWaitOnceABurstHasPassed() {
        commit(100, 1_000, 400);
        commit(13, 2, 400);
        assertEquals(0, remainingUs(1));
    }

    private void commit(int batches, int commands, long durationUs) {
        for (int i = 0; i < batches; i++) {
            long proposedNs = nowNs;
            delay.proposed(proposedNs);
            nowNs += durationUs * 1_000;
            delay.finished(proposedNs, nowNs, commands);
        }
    }

    private long remainingUs(int commands) {
        return Math.ceilDiv(delay.remainingNs(commands, nowNs), 1_000);
    }
}
