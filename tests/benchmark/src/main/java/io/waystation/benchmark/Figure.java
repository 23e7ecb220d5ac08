package io.waystation.benchmark;

/**
 * The throughput, latency and CPU cost of one server in one mode and round.
 *
 * @param perSecond the messages acknowledged or received per second
 * @param p50Us the median latency in microseconds: of a send (of a batch in batch mode), or from
 *     the scheduled send time to receipt; 0 if the mode measures no latency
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
