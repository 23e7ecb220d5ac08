package io.waystation.internal.store;

/**
 * A store's status, for metrics and throttling.
 *
 * @param appendedPosition the end position of the log
 * @param appliedPosition the end position of the applied records
 * @param storedPosition the end position of the records that have been written to LMDB, including
 *     any gap that follows them
 * @param trimmedPosition the first readable log position
 * @param holeBytes the total size of the gaps in the log between the trimmed and applied positions
 * @param bytesOnDisk the total size of the store's files
 * @param storeWaitNs the total time that appends have waited for LMDB
 * @param isDiskFull whether the last write failed for lack of space; the flag clears automatically
 */
public record StoreStatus(
        long appendedPosition,
        long appliedPosition,
        long storedPosition,
        long trimmedPosition,
        long holeBytes,
        long bytesOnDisk,
        long storeWaitNs,
        boolean isDiskFull) {}
