package io.waystation.transport.clock;

/**
 * One node's wall clock, as an offset from this node's monotonic clock. It therefore stays valid
 * when this node's wall clock jumps.
 *
 * @param offsetMs the least that the node's wall clock is ahead of the monotonic clock
 * @param errorMs how much more it may be ahead: the round-trip time of the measurement
 * @param isCurrent whether the node is this one or is connected
 */
record ClockReading(long offsetMs, long errorMs, boolean isCurrent) {

    /** Returns the least possible difference between two clocks. */
    long distanceMs(ClockReading other) {
        return Math.max(
                0,
                Math.max(
                        offsetMs - other.offsetMs - other.errorMs,
                        other.offsetMs - offsetMs - errorMs));
    }

    boolean agreesWith(ClockReading other) {
        return distanceMs(other) <= ClusterClock.SKEW_MS_MAX;
    }
}
