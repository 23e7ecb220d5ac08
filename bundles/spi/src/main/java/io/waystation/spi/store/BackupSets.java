package io.waystation.spi.store;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.List;

/**
 * Writes the manifest that covers all groups and the settings in a backup directory. Thread-safe;
 * methods block on the disk and throw a {@link io.waystation.spi.WaystationException} if it fails.
 */
@ProviderType
public interface BackupSets {

    /**
     * Creates the directory, for its owner only, and marks it as an incomplete backup. Call it
     * before any group is written to the subdirectory of its name.
     *
     * @param directory empty or absent
     */
    void begin(Path directory, List<GroupName> groups);

    /**
     * Marks the backup as complete, and records the checksums of its groups and settings.
     *
     * @param warnings what the backup may lack; repeated whenever it is verified or restored
     */
    void complete(Path directory, List<String> warnings);

    /** Empties the directory of a failed backup for another attempt, unless it holds a group. */
    void abandon(Path directory);
}
