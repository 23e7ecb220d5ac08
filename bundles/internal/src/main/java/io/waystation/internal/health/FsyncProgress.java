package io.waystation.internal.health;

/**
 * A sample of a log's fsync counters, from which the node derives the latency of its disk.
 *
 * @param isWaiting whether an fsync is in progress
 * @param completed the number of completed fsyncs
 * @param totalNs their total duration in nanoseconds
 */
public record FsyncProgress(boolean isWaiting, long completed, long totalNs) {}
