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

    /** Sets the lag limit, which applies from the next sample. */
    void lagMaxNs(long newLagMaxNs) {
        lagMaxNs = newLagMaxNs;
    }

    /** Records a sample. The interval between calls determines the resolution of the lag. */
    void sample(long nowNs, long lastIndex) {
        lastSampledIndex = lastIndex;
        if (samples.isEmpty() || samples.getLast().index() < lastIndex) {
            samples.addLast(new Sample(nowNs, lastIndex));
        }
        while (!samples.isEmpty() && nowNs - samples.getFirst().timeNs() >= lagMaxNs) {
            dueIndex = samples.removeFirst().index();
        }
    }

    /** Returns the index that every in-sync replica must have reached by now. */
    long dueIndex() {
        return dueIndex;
    }

    /** Returns the last index at the latest sample. A slave that has reached it is not lagging. */
    long lastSampledIndex() {
        return lastSampledIndex;
    }
}
