package io.waystation.internal.store;

import org.jspecify.annotations.Nullable;

/**
 * The progress of one replica in {@linkplain GroupStore#reclaim reclaiming} disk space. Only the
 * position is the same on all replicas. Immutable.
 *
 * @param position the reclaim position, or 0 if none has been set
 * @param pendingBytes an estimate of the disk space that the planned rewrites will free
 * @param freedBytes the disk space that rewrites have freed since the store was opened
 * @param copiedBytes the bytes that rewrites have written since the store was opened
 * @param problem why a planned rewrite has failed or cannot start, or null; it clears automatically
 */
public record ReclaimStatus(
        long position,
        long pendingBytes,
        long freedBytes,
        long copiedBytes,
        @Nullable String problem) {
    /** Returns the status of a store that has rewritten nothing and plans no rewrite. */
    public static ReclaimStatus idleAt(long position) {
        return new ReclaimStatus(position, 0, 0, 0, null);
    }
}
