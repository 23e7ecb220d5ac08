package io.waystation.internal.site;

import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Replaces the data of a {@linkplain SiteRole#STALE stale} replica with a snapshot of the primary.
 * A replica with the old data must never communicate with one that has the new data. The caller
 * therefore moves all replicas of a site through the phases together, with the same snapshot.
 * Methods block; each phase is durable, and a failed step can be repeated.
 */
@ProviderType
public interface MirrorSeed {
    /** The phases of replacing a replica's data with a snapshot, in order. */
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
     * The progress of the most recent replacement of this replica's data with a snapshot.
     *
     * @param snapshotId the id that was passed to {@link #stage}
     */
    record Progress(Phase phase, long snapshotId) {}

    /** Returns how far the replacement of this replica's data has progressed. Does not block. */
    Progress progress();

    /** Returns the directory that receives the files of the snapshot. */
    Path directory();

    /**
     * Quarantines the records that only this site has, and empties {@link #directory}. The files of
     * an interrupted download are kept elsewhere for {@link #assemble}.
     */
    void begin();

    /**
     * Starts building the source's snapshot in {@link #directory} from the records that this
     * replica already has. Returns empty if there are none.
     */
    Optional<SnapshotAssembly> assemble(SnapshotLog source, SnapshotAssembly.Numbering numbering);

    /**
     * Deletes the files that are kept for {@link #assemble}. The replica's store is not affected.
     */
    void discardReusable();

    /**
     * Opens the log of a snapshot that this replica has created or staged, to serve it to others.
     */
    SnapshotLog readSnapshot(Path directory);

    /** Marks the snapshot files in {@link #directory} as complete, and fsyncs them. */
    void stage(long snapshotId);

    /**
     * Deletes an incomplete or staged snapshot. Called if the replica is promoted before the
     * snapshot is installed.
     */
    void cancel();

    /** Closes the replica. Call it once all replicas of the site have staged the snapshot. */
    void retire();

    /**
     * Reopens the replica with the snapshot as its data. Call it once {@link #retire} has closed
     * all replicas of the site.
     */
    void install();
}
