package io.waystation.spi.store;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.file.Path;
import java.util.Map;

/**
 * Backs up the groups of this node; a service while they are open. Any thread; blocks as long as
 * there is something to copy.
 */
@ProviderType
public interface GroupBackups {

    /** How each group of which this node has a replica replicates, by its name. */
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
