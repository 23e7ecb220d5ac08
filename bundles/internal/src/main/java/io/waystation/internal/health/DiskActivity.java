package io.waystation.internal.health;

/**
 * The progress of one kind of blocking disk operation. The node samples it periodically to detect a
 * stalled disk.
 *
 * @param name a noun phrase that names the operation in messages, such as "the fsync of group g1";
 *     unique on the node
 * @param isWaiting whether a disk operation of this kind is in progress
 * @param completed a value that changes whenever such an operation completes
 */
public record DiskActivity(String name, boolean isWaiting, long completed) {}
