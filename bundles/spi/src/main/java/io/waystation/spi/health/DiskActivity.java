package io.waystation.spi.health;

/**
 * A sample of one kind of operation that waits for the disk.
 *
 * @param name unique on the node; a noun phrase for messages, such as "the fsync of group g1"
 * @param isWaiting whether an operation is in flight
 * @param completed changes whenever an operation completes
 */
public record DiskActivity(String name, boolean isWaiting, long completed) {}
