package io.waystation.benchmark;

/**
 * The result of one store benchmark measurement.
 *
 * @param batch the number of messages in a group commit
 * @param perSecond the throughput in messages per second
 * @param p50Us the median latency of a group commit, in microseconds
 * @param waitedPercent the percentage of time that commits were throttled because LMDB lagged
 *     behind the journal
 * @param devicePerPayload the write amplification: bytes written to the device per byte of payload
 */
record CommitFigure(
        String store,
        int batch,
        double seconds,
        double perSecond,
        double p50Us,
        double p99Us,
        double p999Us,
        double p9999Us,
        double maxUs,
        double waitedPercent,
        double devicePerPayload) {}
