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
     * As {@link GroupStore#backup}, of one of {@link #strategies}.
     *
     * @throws io.waystation.spi.WaystationException ({@code RETRY}) also while the group is not
     *     open
     */
    BackupSummary backup(GroupName group, Path folder, BackupProgress progress);

    /** Writes an incremental backup, given the directory of an earlier backup of the group. */
    default BackupSummary backup(GroupName group, Path folder, Path base, BackupProgress progress) {
        return backup(group, folder, progress);
    }
}
