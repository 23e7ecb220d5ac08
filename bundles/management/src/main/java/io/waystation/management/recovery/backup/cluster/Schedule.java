package io.waystation.management.recovery.backup.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.waystation.controller.DocumentType;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.StoredDocument;
import io.waystation.management.recovery.backup.Cadence;
import io.waystation.management.recovery.backup.repository.BackupTarget;

import java.util.Objects;

/**
 * The cluster's backup schedule, with its secrets. {@link Cadence} describes the times.
 *
 * @param keep the number of good backups to keep
 */
record Schedule(
        BackupTarget target,
        int intervalMinutes,
        int keep,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String timeOfDay,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String timeZone) {
    static final StoredDocument<Schedule> STORED =
            new StoredDocument<>(DocumentType.BACKUP_SCHEDULE, Schedule.class);

    private static final int KEEP_MAX = 1_000;

    Schedule {
        timeOfDay = Objects.requireNonNullElse(timeOfDay, "");
        timeZone = Objects.requireNonNullElse(timeZone, "");
        if (keep < 1 || keep > KEEP_MAX) {
            throw Reason.INVALID
                    .because(
                            "BACKUP_KEEP_RANGE",
                            "The number of backups to keep must be 1 to {0}",
                            KEEP_MAX)
                    .at("keep");
        }
    }

    Schedule withPassphrase(String other) {
        return new Schedule(
                target.withPassphrase(other), intervalMinutes, keep, timeOfDay, timeZone);
    }

    Cadence cadence() {
        return new Cadence(intervalMinutes, timeOfDay, timeZone);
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
                        .formatted(target, intervalMinutes, keep, !target.passphrase().isEmpty())
                + (timeOfDay.isEmpty() ? "" : " at " + timeOfDay + " " + timeZone);
    }
}
