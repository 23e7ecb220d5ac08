package io.waystation.spi.store;

/**
 * A store's status, for metrics and throttling.
 *
 * @param appendedPosition the end of the log
 * @param appliedPosition the end of the applied records
 * @param storedPosition the end of the records in LMDB, including a following gap
 * @param trimmedPosition the first readable position
 * @param holeBytes the size of gaps between the trimmed and applied positions
 * @param bytesOnDisk the size of all files
 * @param storeWaitNs the total time that appends have waited for LMDB
 * @param isDiskFull whether the last write failed for lack of space; clears automatically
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
