package io.waystation.internal.store;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.List;

/** Reads backups in local directories. Thread-safe; methods block on disk reads. */
@ProviderType
public interface BackupArchive {

    /**
     * Returns the backup in the given directory, or the backups in its subdirectories.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if there is no backup, or if a
     *     backup is incomplete
     */
    List<StoredBackup> in(Path directory);

    /**
     * Verifies the checksum of every file, then reads every message.
     *
     * @param directory the backup's directory
     * @return the message count
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) naming each corrupt file
     */
    long verify(Path directory, BackupProgress progress);

    /** Returns the part of the log that the backup in a group's directory can replay. */
    BackupLog log(Path directory);

    /**
     * Returns whether a backup was written with {@link BackupAttachments}, even if they are lost.
     */
    boolean hasAttachments(Path directory);
}
