package io.waystation.raft;

import io.waystation.spi.Check;

/**
 * How patient a member is. A leader that is gone is noticed after electionTimeoutMs to
 * electionTimeoutMs + electionDelayMs; the first whose time is over asks for votes, and the delay
 * keeps two from asking at once. A leader sends a sign of life every tenth of electionTimeoutMs,
 * and one that a majority has not answered for electionTimeoutMs steps down.
 *
 * @param electionTimeoutMs 100 to 60,000
 * @param electionDelayMs the random part, 10 to 60,000
 * @param snapshotIntervalS how often a snapshot is made, if there was something to apply, 1 to
 *     86,400; the log before the last but one is trimmed
 * @param headStartS for how long after its start a member lets the others stand first when the
 *     leader's connection is gone, 0 to 3,600: what it does for the first time takes it long
 */
public record RaftTimes(
        int electionTimeoutMs, int electionDelayMs, int snapshotIntervalS, int headStartS) {
    /**
     * A leader that is gone is noticed in 0.7 to 1.1 s: in the median 0.8 s with two that wait. A
     * member that the host leaves alone for half a second causes no election.
     */
    public static final RaftTimes DEFAULT = new RaftTimes(700, 400, 600, 20);

    /** The default of the setting {@code controller.recoveryWaitMs}. */
    public static final int RECOVERY_WAIT_MS = 30_000;

    public RaftTimes {
        check("electionTimeoutMs", electionTimeoutMs, 100, 60_000);
        check("electionDelayMs", electionDelayMs, 10, 60_000);
        check("snapshotIntervalS", snapshotIntervalS, 1, 86_400);
        check("headStartS", headStartS, 0, 3600);
    }

    private static void check(String name, int value, int min, int max) {
        Check.input(value >= min && value <= max, "%s is %s, not %s to %s", name, value, min, max);
    }
}
