package io.waystation.benchmark;

/**
 * The throughput, latency and CPU cost of one server for one workload in one benchmark round.
 *
 * @param perSecond the messages acknowledged or received per second
 * @param p50Us the median latency in microseconds. Depending on the workload, this is the latency
 *     of a send, of a batch send, or from the scheduled send time to receipt. It is 0 if the
 *     workload measures no latency.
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
