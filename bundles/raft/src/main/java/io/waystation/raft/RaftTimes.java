package io.waystation.raft;

import io.waystation.spi.Check;

/**
 * The timeouts of a Raft member. A follower starts an election when it has received no heartbeat
 * for {@code electionTimeoutMs} plus a random delay of up to {@code electionDelayMs}. The random
 * delay prevents split votes. A leader sends ten heartbeats per election timeout, and steps down if
 * no majority responds within that timeout.
 *
 * @param electionTimeoutMs the election timeout, 100 to 60,000
 * @param electionDelayMs the maximum random delay, 10 to 60,000
 * @param snapshotIntervalS the interval between snapshots, 1 to 86,400. A snapshot is taken only if
 *     new entries were applied, and the log is then trimmed up to the previous snapshot
 * @param warmUpS the warm-up period after startup, 0 to 3,600. A member is slow while it warms up,
 *     so it delays its own candidacy when the connection to the leader closes
 */
public record RaftTimes(
        int electionTimeoutMs, int electionDelayMs, int snapshotIntervalS, int warmUpS) {
    /**
     * The default timeouts. A failed leader is detected in 0.7 to 1.1 s, with a median of 0.8 s for
     * two followers. A pause of half a second causes no election.
     */
    public static final RaftTimes DEFAULT = new RaftTimes(700, 400, 600, 20);

    /**
     * The default of {@code controller.recoveryWaitMs}: how long a restarted member waits for
     * missing voters before it votes without them.
     */
    public static final int RECOVERY_WAIT_MS = 30_000;

    public RaftTimes {
        check("electionTimeoutMs", electionTimeoutMs, 100, 60_000);
        check("electionDelayMs", electionDelayMs, 10, 60_000);
        check("snapshotIntervalS", snapshotIntervalS, 1, 86_400);
        check("warmUpS", warmUpS, 0, 3600);
    }

    private static void check(String name, int value, int min, int max) {
        Check.input(value >= min && value <= max, "%s is %s, not %s to %s", name, value, min, max);
    }
}
