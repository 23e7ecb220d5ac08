package io.waystation.internal.site;

/**
 * The progress of a seeding, in uncompressed bytes. The snapshot is complete when the reused and
 * the transferred bytes add up to the total.
 *
 * @param reusedBytes the part of the snapshot that the replica already had and has verified
 * @param transferredBytes the part of the snapshot that the replica has received
 * @param totalBytes the size of the snapshot; 0 if it is not known yet
 */
public record SeedingProgress(long reusedBytes, long transferredBytes, long totalBytes) {
    /** No seeding is known, or its snapshot is still being prepared. */
    public static final SeedingProgress NONE = new SeedingProgress(0, 0, 0);
}
