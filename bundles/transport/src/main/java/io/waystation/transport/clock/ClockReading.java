package io.waystation.transport.clock;

/**
 * A measurement of one node's wall clock. It is stored as an offset from this node's monotonic
 * clock, so that it stays valid when this node's wall clock jumps.
 *
 * @param offsetMs the lower bound of the offset
 * @param errorMs how far the true offset can exceed {@code offsetMs}; this is the round-trip time
 *     of the measurement
 * @param isCurrent whether the measured node is this node or a currently connected peer
 */
record ClockReading(long offsetMs, long errorMs, boolean isCurrent) {

    /** Returns the smallest difference between two clocks that the measurement errors allow. */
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
