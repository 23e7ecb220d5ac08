package io.waystation.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Tests how long a Raft member excuses silent peers. */
class SilenceAllowanceTest {
    private long nowMs;
    private final SilenceAllowance allowance =
            new SilenceAllowance(() -> 1_000, () -> nowMs * 1_000_000);

    @Test
    void addsItsOwnPauseUntilPeersHadTimeToRespond() {
        runMs(1_000);
        assertEquals(1_000, allowance.ms());
        nowMs += 4_000;
        assertEquals(5_000, allowance.ms(), "before the first tick");
        allowance.tick();
        runMs(450);
        assertEquals(5_000, allowance.ms());
        runMs(50);
        assertEquals(1_000, allowance.ms());
    }

    private void runMs(int durationMs) {
        for (int i = 0; i < durationMs / 50; i++) {
            nowMs += 50;
            allowance.tick();
        }
    }
}
