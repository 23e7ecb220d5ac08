package io.waystation.internal.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;

/** Creates stores from backups in local directories. Thread-safe; blocks on disk I/O. */
@ProviderType
public interface BackupRestores {
    /**
     * What to restore of one group. Equal requests give equal logs on all nodes.
     *
     * @param base the directory of an earlier backup, for a point in time; may be null
     * @param untilMs the point in time in epoch milliseconds, or 0 for the end of the backup
     * @param nextPosition the log position at which new messages start; beyond the backup's end
     * @param promotionMin the lowest {@linkplain io.waystation.spi.Term#promotion promotion} of the
     *     restored log's term
     */
    record Request(
            Path backup, @Nullable Path base, long untilMs, long nextPosition, int promotionMin) {}

    /**
     * Verifies the backups, and durably creates a store that is not linked to another site. The
     * store is empty if the group had no data at the point in time.
     *
     * @param store a directory that does not exist
     * @param progress receives the progress of the verification, and may throw to cancel it
     * @return the log position up to which data is restored, exclusive
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if a backup is damaged, the
     *     backups do not cover the time, or the store cannot be written
     */
    long restore(Request request, Path store, BackupProgress progress);

    /**
     * Opens what {@link #restore} would restore, for reading one part at a time.
     *
     * @param base an earlier backup, for a point in time; may be null
     * @param untilMs the point in time in epoch milliseconds, or 0 for the end of the backup
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if a backup is damaged, or the
     *     backups do not cover the time
     */
    BackupRecords open(BackupParts backup, @Nullable BackupParts base, long untilMs);
}
