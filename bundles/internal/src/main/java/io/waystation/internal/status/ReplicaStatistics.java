package io.waystation.internal.status;

import java.util.List;
import java.util.Map;

/**
 * The measurements in a replica's status. Totals are those since its node started.
 *
 * @param inPerSecond the number of messages stored per second
 * @param outPerSecond the number of messages delivered per second
 * @param diskRatio the fraction of the disk that is used, from 0 to 1
 * @param heapRatio the fraction of the heap that is used, from 0 to 1
 * @param latencyMs the recent send latency
 * @param inTotal the total number of messages acknowledged to producers
 * @param outTotal the total number of messages delivered to consumers
 * @param repeats the messages that were acknowledged as repeats
 * @param sendQueueBytes the size of the send requests that are waiting to be written
 * @param latencies the send latencies
 * @param rateLimits the counts of each rate limit, by {@code RateLimit.key}
 */
public record ReplicaStatistics(
        double inPerSecond,
        double outPerSecond,
        double diskRatio,
        double heapRatio,
        double latencyMs,
        double inTotal,
        double outTotal,
        long repeats,
        double sendQueueBytes,
        Latencies latencies,
        Map<String, RateLimitCounts> rateLimits) {

    static final ReplicaStatistics NONE =
            new ReplicaStatistics(0, 0, 0, 0, 0, 0, 0, 0, 0, new Latencies(0, List.of()), Map.of());
}
