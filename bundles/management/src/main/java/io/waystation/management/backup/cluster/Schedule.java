package io.waystation.management.backup.cluster;

import io.waystation.controller.DocumentType;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.backup.repository.BackupTarget;
import io.waystation.management.state.StoredDocument;

/**
 * The cluster's backup schedule, with its secrets.
 *
 * @param intervalMinutes the time between backups; 0 to back up only on request
 * @param keep the number of good backups to keep
 */
record Schedule(BackupTarget target, int intervalMinutes, int keep) {
    static final StoredDocument<Schedule> STORED =
            new StoredDocument<>(DocumentType.BACKUP_SCHEDULE, Schedule.class);

    private static final int INTERVAL_MINUTES_MAX = 525_600;
    private static final int KEEP_MAX = 1_000;

    Schedule {
        if (intervalMinutes < 0 || intervalMinutes > INTERVAL_MINUTES_MAX) {
            throw new ManagementException(
                    Reason.INVALID,
                    "The backup interval must be 0 to " + INTERVAL_MINUTES_MAX + " minutes");
        }
        if (keep < 1 || keep > KEEP_MAX) {
            throw new ManagementException(
                    Reason.INVALID, "The number of backups to keep must be 1 to " + KEEP_MAX);
        }
    }

    /** Returns whether another schedule writes to the same place with the same passphrase. */
    boolean continues(Schedule other) {
        return target.location().equals(other.target.location())
                && target.endpoint().equals(other.target.endpoint())
                && target.passphrase().equals(other.target.passphrase());
    }

    /** Describes the schedule for the audit log, without secrets. */
    @Override
    public String toString() {
        return "%s intervalMinutes=%d keep=%d encrypted=%b"
                .formatted(target, intervalMinutes, keep, !target.passphrase().isEmpty());
    }
}
