package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupLog;
import io.waystation.spi.text.Text;

import java.time.Instant;
import java.util.Optional;

/**
 * Points in time that cannot be restored, because retention deleted a part of a group's log before
 * a backup had copied it. Times are in epoch milliseconds. Immutable.
 *
 * @param fromMs the time of the backup before the gap, or 0 if there is none
 * @param toMs the first time that can be restored again
 */
record LogGap(String group, long fromMs, long toMs) {
    /** Returns the gap between a backup and the log of the group's next backup, if there is one. */
    static Optional<LogGap> between(
            Optional<AvailableBackup> earlier, String group, BackupLog later) {
        Optional<AvailableBackup.Copy> base = earlier.flatMap(backup -> backup.group(group));
        return later.fromPosition() > base.map(AvailableBackup.Copy::position).orElse(0L)
                        && later.lastRecordMs() > 0
                ? Optional.of(
                        new LogGap(
                                group,
                                base.map(AvailableBackup.Copy::timeMs).orElse(0L),
                                later.lastRecordMs()))
                : Optional.empty();
    }

    Text describe() {
        return fromMs == 0
                ? Text.of(
                        "RESTORE_LOG_START_DELETED",
                        "No time before {1} can be restored, because retention had deleted the"
                                + " start of the log of group {0}",
                        group,
                        Instant.ofEpochMilli(toMs))
                : Text.of(
                        "RESTORE_LOG_GAP",
                        "No time between {1} and {2} can be restored, because retention deleted a"
                            + " part of the log of group {0} between two backups. Each backup still"
                            + " restores to its own end",
                        group,
                        Instant.ofEpochMilli(fromMs),
                        Instant.ofEpochMilli(toMs));
    }
}
