package io.waystation.management.recovery.backup;

import io.waystation.internal.store.BackupSummary;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.spi.text.Text;

import java.util.Objects;

/**
 * The progress or result of backing up, verifying or restoring one group.
 *
 * @param folder the backup's directory on this node
 * @param bytesTotal the total size; 0 until it is known
 * @param position the log position up to which the backup is complete, exclusive; 0 until it is
 *     known
 * @param messages the number of messages in the backup; 0 unless a verification has counted them
 * @param startedMs the time of the request, in epoch milliseconds
 * @param durationMs the time from the request until the run ended or last made progress
 * @param failure the human-readable reason for a failure; otherwise empty
 * @param warning describes what a successful backup may lack; empty if it is confirmed to be
 *     current
 */
public record BackupRun(
        long id,
        Kind kind,
        String group,
        String folder,
        State state,
        long bytesDone,
        long bytesTotal,
        int files,
        long position,
        long messages,
        long startedMs,
        long durationMs,
        Text failure,
        Text warning) {

    /**
     * Defaults {@code warning} to empty, because histories written by earlier releases lack the
     * field.
     */
    public BackupRun {
        warning = Objects.requireNonNullElse(warning, Text.EMPTY);
    }

    /** The type of a run. */
    public enum Kind {
        /** Creates a backup. */
        BACKUP,
        /** Verifies every file and message of a backup. */
        CHECK,
        /** Replaces a group's data with a backup. */
        RESTORE
    }

    /** The lifecycle state of a run. */
    public enum State {
        WAITING,
        RUNNING,
        DONE,
        FAILED
    }

    static BackupRun waiting(long id, Kind kind, String group, String folder, long nowMs) {
        return new BackupRun(
                id,
                kind,
                group,
                folder,
                State.WAITING,
                0,
                0,
                0,
                0,
                0,
                nowMs,
                0,
                Text.EMPTY,
                Text.EMPTY);
    }

    public boolean isOver() {
        return state == State.DONE || state == State.FAILED;
    }

    Operation asOperation() {
        Status status =
                switch (state) {
                    case WAITING, RUNNING ->
                            Status.running(
                                    Text.plain(bytesDone * 100 / Math.max(1, bytesTotal) + " %"));
                    case DONE -> Status.done(warning);
                    case FAILED -> Status.failed(failure);
                };
        return Operation.observed(
                "node-backup-" + id, OperationType.NODE_BACKUP, group, "", startedMs, status);
    }

    BackupRun copied(long bytes, long total, long nowMs) {
        return new BackupRun(
                id,
                kind,
                group,
                folder,
                State.RUNNING,
                bytes,
                total,
                0,
                0,
                0,
                startedMs,
                nowMs - startedMs,
                Text.EMPTY,
                Text.EMPTY);
    }

    BackupRun ended(BackupSummary backup, long messageCount, Text warningText, long nowMs) {
        return ended(State.DONE, backup, messageCount, nowMs, warningText);
    }

    BackupRun failed(Text reason, long nowMs) {
        return ended(State.FAILED, new BackupSummary(0, 0, 0), 0, nowMs, reason);
    }

    private BackupRun ended(
            State endState, BackupSummary backup, long messageCount, long nowMs, Text reason) {
        return new BackupRun(
                id,
                kind,
                group,
                folder,
                endState,
                bytesDone,
                bytesTotal,
                backup.files(),
                backup.position(),
                messageCount,
                startedMs,
                nowMs - startedMs,
                endState == State.FAILED ? reason : Text.EMPTY,
                endState == State.FAILED ? Text.EMPTY : reason);
    }
}
