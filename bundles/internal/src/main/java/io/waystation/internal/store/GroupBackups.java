package io.waystation.internal.store;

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
     * Backs up a broker group that this node hosts, as described for {@link GroupStore#backup}.
     * {@link #strategies} lists these groups.
     *
     * @throws io.waystation.spi.WaystationException {@code RETRY} if the group is not open on this
     *     node; {@code ERROR} if the replica cannot be backed up, or if the directory is not empty,
     *     is full or is not writable
     */
    BackupSummary backup(GroupName group, Path directory, BackupProgress progress);

    /** Writes an incremental backup, given the directory of an earlier backup of the group. */
    BackupSummary backup(GroupName group, Path directory, Path base, BackupProgress progress);

    /**
     * Passes the files of a group's backup to a sink, without writing them to a directory first.
     */
    BackupSink.Result backup(GroupName group, BackupSink sink, BackupProgress progress);
}
