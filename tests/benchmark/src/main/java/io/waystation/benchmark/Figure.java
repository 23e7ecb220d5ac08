package io.waystation.benchmark;

/**
 * The throughput, latency and CPU cost of one server for one workload in one benchmark round.
 *
 * @param perSecond the messages acknowledged or received per second
 * @param p50Us the median latency in microseconds, or 0 if the workload measures no latency.
 *     Depending on the workload, this is the send latency, the batch send latency, or the
 *     end-to-end latency from the scheduled send time.
 * @param cpuSecondsPerMillion the server's CPU time per million messages
 * @param failed the number of sends that were not acknowledged
 */
record Figure(
        String server,
        String flush,
        Mode mode,
        int round,
        double perSecond,
        double p50Us,
        double p99Us,
        double p999Us,
        double maxUs,
        double cpuSecondsPerMillion,
        long failed) {}
