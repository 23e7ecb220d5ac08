package io.waystation.spi.store;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Map;

/**
 * The broker's service for backing up this node's groups. Thread-safe; methods block while copying.
 */
@ProviderType
public interface GroupBackups {

    /** Returns the replication strategy of each group on this node. */
    Map<GroupName, String> strategies();

    /**
     * Backs up one of the groups in {@link #strategies}, as {@link GroupStore#backup} describes.
     *
     * @throws io.waystation.spi.WaystationException also ({@code RETRY}) while the group is not
     *     open
     */
    BackupSummary backup(GroupName group, Path directory, BackupProgress progress);

    /** Writes an incremental backup, given the directory of an earlier backup of the group. */
    default BackupSummary backup(
            GroupName group, Path directory, Path base, BackupProgress progress) {
        return backup(group, directory, progress);
    }
}
