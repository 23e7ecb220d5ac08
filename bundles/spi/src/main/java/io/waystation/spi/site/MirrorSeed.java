package io.waystation.spi.site;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;

/**
 * Replaces the data of a {@linkplain SiteRole#STALE stale} replica with a snapshot of the primary.
 * A replica with the old data must never communicate with one that has the new data. The caller
 * therefore moves all replicas of a site through the phases together, with the same snapshot.
 * Methods block; each phase is durable, and a failed step can be repeated.
 */
@ProviderType
public interface MirrorSeed {
    /** The steps of a replacement, in order. */
    enum Phase {
        /** There is no complete snapshot. */
        NONE,
        /** A complete snapshot is stored beside the old data. */
        STAGED,
        /** The replica is closed, and stays closed after a restart. */
        RETIRED,
        /** The snapshot has become the replica's data. */
        INSTALLED
    }

    /**
     * The progress of the latest replacement.
     *
     * @param snapshotId as given to {@link #stage}
     */
    record Progress(Phase phase, long snapshotId) {}

    /** Returns the current progress. Does not block. */
    Progress progress();

    /** Returns the directory that receives the files of the snapshot. */
    Path directory();

    /** Quarantines the records that only this site has, and empties {@link #directory}. */
    void begin();

    /** Declares the files complete, and fsyncs them. */
    void stage(long snapshotId);

    /** Deletes an incomplete or staged snapshot, because the replica has been promoted instead. */
    default void cancel() {}

    /** Closes the replica. Call it once all replicas of the site have staged the snapshot. */
    void retire();

    /** Reopens the replica on the snapshot. Call it once all replicas of the site have retired. */
    void install();
}
