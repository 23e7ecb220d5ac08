package io.waystation.broker.group.batch;

import java.util.concurrent.TimeUnit;

/**
 * Decides how long a small batch waits for more commands. Senders that have just received their
 * responses usually send again, and a batch costs far more than a command in it. The wait follows
 * the duration of a commit, so it grows when the node is saturated. Fewer than three concurrent
 * commands never wait, nor does the first after a pause. Confined to the group's executor.
 */
final class CommitDelay {

    private static final long DELAY_NS_MAX = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int SENDERS_MIN = 3;

    /** A batch of this many commands gains too little from waiting. */
    private static final int COMMANDS_MAX = 6;

    private static final int SMOOTHING = 4;

    /** The recent peak of concurrent commands. */
    private double senders;

    private long commitNs;
    private long lastEventNs;

    void proposed(long nowNs) {
        lastEventNs = nowNs;
    }

    /**
     * Records that a batch has finished.
     *
     * @param commands its commands, and those that have arrived since it was proposed
     */
    void finished(long proposedNs, long nowNs, int commands) {
        lastEventNs = nowNs;
        commitNs += (Math.min(nowNs - proposedNs, DELAY_NS_MAX) - commitNs) / SMOOTHING;
        senders = Math.min(COMMANDS_MAX, Math.max(commands, senders - 1.0 / SMOOTHING));
    }

    /** Returns the number of commands at which a batch stops waiting. */
    int expectedCommands() {
        return senders < SENDERS_MIN ? 0 : (int) senders;
    }

    /** Returns how much longer a batch with this many commands should wait, or 0. */
    long remainingNs(int commands, long nowNs) {
        return commands >= expectedCommands() ? 0 : Math.max(0, commitNs - (nowNs - lastEventNs));
    }
}
