package io.waystation.replication.masterslave;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Samples the last index of the master's log over time, in order to detect slaves that lag for too
 * long.
 */
final class LagTracker {
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long lagMaxNs;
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
        lastSampledIndex = lastIndex;
        if (samples.isEmpty() || samples.getLast().index() < lastIndex) {
            samples.addLast(new Sample(nowNs, lastIndex));
        }
        while (!samples.isEmpty() && nowNs - samples.getFirst().timeNs() >= lagMaxNs) {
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
