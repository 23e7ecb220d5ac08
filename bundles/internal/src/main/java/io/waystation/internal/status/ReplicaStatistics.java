package io.waystation.internal.status;

import java.util.Map;

/**
 * The measurements in a replica's status. A value that the replica does not report is 0.
 *
 * @param inPerSecond the number of messages stored per second
 * @param outPerSecond the number of messages delivered per second
 * @param storedTotal the total number of messages stored (RocketMQ's {@code putMessageTimesTotal}),
 *     which the cluster status shows
 * @param diskRatio the fraction of the disk that is used, from 0 to 1
 * @param heapRatio the fraction of the heap that is used, from 0 to 1
 * @param latencyMs the recent send latency
 * @param inTotal the total number of messages acknowledged to producers
 * @param outTotal the total number of messages delivered to consumers
 * @param sendQueueBytes the size of the send requests that are waiting to be written
 * @param latencyHistogram the encoded histogram of send latencies; empty if it is not reported
 * @param rateLimits the counts of each rate limit, by {@code RateLimit.key}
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
        String latencyHistogram,
        Map<String, RateLimitCounts> rateLimits) {}
