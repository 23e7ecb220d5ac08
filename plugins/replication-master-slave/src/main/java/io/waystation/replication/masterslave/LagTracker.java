package io.waystation.replication.masterslave;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Samples the last index of the master's log over time, in order to detect slaves that lag for too
 * long.
 */
final class LagTracker {
    /**
     * The most that the time between two samples counts. A master that was paused has not read its
     * slaves' acknowledgements yet, so the pause is not their lag.
     */
    private static final long STEP_NS_MAX = 200_000_000;

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long lagMaxNs;
    private long sampledNs;
    private long runningNs;
    private long dueIndex;
    private long lastSampledIndex;

    private record Sample(long timeNs, long index) {}

    LagTracker(long lagMaxNs) {
        this.lagMaxNs = lagMaxNs;
    }

    /** Sets the maximum time by which an in-sync slave may lag. It applies from the next sample. */
    void lagMaxNs(long newLagMaxNs) {
        lagMaxNs = newLagMaxNs;
    }

    /**
     * Records the last index of the master's log at the given time. The interval between calls
     * determines how precisely lag is measured.
     */
    void sample(long nowNs, long lastIndex) {
        runningNs += Math.clamp(nowNs - sampledNs, 0, STEP_NS_MAX);
        sampledNs = nowNs;
        lastSampledIndex = lastIndex;
        if (samples.isEmpty() || samples.getLast().index() < lastIndex) {
            samples.addLast(new Sample(runningNs, lastIndex));
        }
        while (!samples.isEmpty() && runningNs - samples.getFirst().timeNs() >= lagMaxNs) {
            dueIndex = samples.removeFirst().index();
        }
    }

    /**
     * Returns the log index that every in-sync replica must have reached by now in order to stay
     * within the lag limit.
     */
    long dueIndex() {
        return dueIndex;
    }

    /**
     * Returns the last index of the master's log at the time of the latest sample. A slave that has
     * reached it is not lagging.
     */
    long lastSampledIndex() {
        return lastSampledIndex;
    }
}
