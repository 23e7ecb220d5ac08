package io.waystation.spi.status;

/**
 * The measurements in a replica's status. A value that the replica does not report is 0.
 *
 * @param inPerSecond messages stored per second
 * @param outPerSecond messages delivered per second
 * @param storedTotal the total number of messages stored (RocketMQ's {@code putMessageTimesTotal}),
 *     which the cluster status shows
 * @param diskRatio used share of the disk, 0 to 1
 * @param heapRatio used share of the heap, 0 to 1
 * @param latencyMs recent send latency
 * @param inTotal messages acknowledged
 * @param outTotal messages delivered
 * @param sendQueueBytes the size of the sends that are waiting to be written
 * @param latencyHistogram the encoded send latencies; empty if they are not reported
 */
public record ReplicaStatistics(
        double inPerSecond,
        double outPerSecond,
        double storedTotal,
        double diskRatio,
        double heapRatio,
        double latencyMs,
        double inTotal,
        double outTotal,
        double sendQueueBytes,
        String latencyHistogram) {}
