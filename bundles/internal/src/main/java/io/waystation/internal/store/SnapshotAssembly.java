package io.waystation.internal.store;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;

/**
 * Builds the log of another node's snapshot from local files, and reads only the missing records
 * from that node. The caller first copies the snapshot's other files to the target directory, and
 * then calls {@link #step} until it returns true. Not thread-safe.
 */
@ProviderType
public interface SnapshotAssembly extends AutoCloseable {
    /**
     * The local files from which an assembly may take records.
     *
     * @param ownLog a directory that {@link GroupStore#linkLog} wrote; it may be absent
     * @param commonPosition the position after which no record of {@code ownLog} is reused
     * @param earlierAttempt the target directory of an interrupted download; it may be absent
     */
    record Reusable(Path ownLog, long commonPosition, Path earlierAttempt) {}

    /** Whether the frames of the result must have the same indexes and terms as the source's. */
    enum Numbering {
        /** They must, because the source is a replica at the same site. */
        SOURCE,
        /** They continue the reused frames, because the source is at the other site. */
        LOCAL
    }

    /** Returns whether the assembly builds a snapshot file, so that it must not be copied. */
    boolean builds(String relativePath);

    /**
     * Does a bounded amount of work, and returns whether the snapshot is complete. Blocks. After a
     * failure with {@code RETRY}, the next call resumes; after any other, the assembly is unusable.
     */
    boolean step();

    /** Returns the size of the log in bytes. */
    long totalBytes();

    /** Returns how many bytes of the log have been taken from local files so far. */
    long reusedBytes();

    /** Returns how many bytes of the log have been read from the source so far. */
    long transferredBytes();

    /**
     * Estimates how many bytes remain to be written. Hard-linked files need none, so the result
     * rises if one of them proves to be unusable.
     */
    long unwrittenBytes();

    @Override
    void close();
}
