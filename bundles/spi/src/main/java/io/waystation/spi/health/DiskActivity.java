package io.waystation.spi.health;

/**
 * The current progress of one kind of blocking disk operation, sampled to detect a stalled disk.
 *
 * @param name unique on the node; a noun phrase for messages, such as "the fsync of group g1"
 * @param isWaiting whether an operation is in flight
 * @param completed a value that changes whenever an operation completes
 */
public record DiskActivity(String name, boolean isWaiting, long completed) {}
