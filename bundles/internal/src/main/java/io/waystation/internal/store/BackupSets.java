package io.waystation.internal.store;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.List;

/**
 * Writes a backup's top-level manifest, which covers all of its broker groups and its settings.
 * Thread-safe. The methods block on disk I/O, and throw a {@link
 * io.waystation.spi.WaystationException} if the I/O fails.
 */
@ProviderType
public interface BackupSets {

    /**
     * Creates the backup directory with owner-only permissions, and marks it as an incomplete
     * backup. Call it before writing any group; each group goes into a subdirectory named after it.
     *
     * @param directory must be empty or not exist
     */
    void begin(Path directory, List<GroupName> groups);

    /**
     * Marks the backup as complete, and records the checksums of its groups and settings.
     *
     * @param warnings descriptions of data that the backup may lack. They are shown again whenever
     *     the backup is verified or restored
     */
    void complete(Path directory, List<String> warnings);

    /**
     * Empties the directory of a failed backup, so that it can be used for another attempt. Does
     * nothing if the directory already holds the backup of any group.
     */
    void abandon(Path directory);
}
