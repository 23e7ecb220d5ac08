package io.waystation.management.connect;

import java.util.Map;

/**
 * The measurements in a replica's status. A value that the replica does not report is 0.
 *
 * @param inPerSecond messages stored per second
 * @param outPerSecond messages delivered per second
 * @param storedTotal the total that the cluster status shows
 * @param diskRatio used share of the disk, 0 to 1
 * @param heapRatio used share of the heap, 0 to 1
 * @param latencyMs recent send latency
 * @param inTotal messages acknowledged
 * @param outTotal messages delivered
 * @param sendQueueBytes sends waiting to be written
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
        String latencyHistogram) {

    static ReplicaStatistics of(Map<String, String> runtime) {
        return new ReplicaStatistics(
                first(runtime, "putTps"),
                first(runtime, "getTransferredTps"),
                first(runtime, "putMessageTimesTotal"),
                first(runtime, "commitLogDiskRatio"),
                first(runtime, "waystation.heapRatio"),
                first(runtime, "waystation.latencyMs"),
                first(runtime, "msgPutTotalTodayNow"),
                first(runtime, "msgGetTotalTodayNow"),
                first(runtime, "waitingSendBytes"),
                runtime.getOrDefault("waystation.sendLatencyUs", ""));
    }

    /** A rate has one number for each window; the first is the shortest. */
    private static double first(Map<String, String> runtime, String key) {
        String value = runtime.getOrDefault(key, "").strip();
        return value.isEmpty() ? 0 : Double.parseDouble(value.split(" ", -1)[0]);
    }
}
