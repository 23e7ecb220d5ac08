package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupLog;
import io.waystation.spi.GroupName;

import java.util.Objects;

/**
 * One broker group in a cluster backup.
 *
 * @param node the node whose replica was copied
 * @param timeMs when the copy began, in epoch milliseconds
 * @param position the log position up to which the copy is complete, exclusive
 * @param bytes the size of the group's files
 * @param bytesAdded the part of {@code bytes} that no earlier backup had stored
 * @param isConfirmed whether the replica had everything that its master had committed, and, at a
 *     mirror site, followed its primary
 * @param index the list of the group's files
 * @param logFromPosition see {@link BackupLog#fromPosition}; 0 in backups of 1.0.0 and earlier
 * @param lastRecordMs see {@link BackupLog#lastRecordMs}; 0 in those backups
 */
public record GroupCopy(
        String group,
        String node,
        String strategy,
        long timeMs,
        long position,
        long bytes,
        long bytesAdded,
        boolean isConfirmed,
        Blob index,
        long logFromPosition,
        long lastRecordMs) {
    /** Rejects a name that is no group's, because a restore uses it as a directory. */
    public GroupCopy {
        group = new GroupName(group).value();
        Objects.requireNonNull(strategy);
        Objects.requireNonNull(index);
    }

    /** Returns this copy, marked as possibly out of date. */
    public GroupCopy unconfirmed() {
        return new GroupCopy(
                group,
                node,
                strategy,
                timeMs,
                position,
                bytes,
                bytesAdded,
                false,
                index,
                logFromPosition,
                lastRecordMs);
    }
}
