package io.waystation.management.backup;

import io.waystation.spi.store.BackupSummary;

import java.util.Objects;

/**
 * What is done with a backup of one group, as it goes on or ended.
 *
 * @param folder of the backup, on this node
 * @param bytesTotal 0 until it is known
 * @param position everything of the group's log before it is in the backup; 0 until it is known
 * @param messages in the backup; 0 until they are counted, as a check does
 * @param startedMs when it was asked for, ms since 1970
 * @param durationMs since then, until it ended
 * @param failure why it failed, for people; empty: it has not
 * @param warning what a successful backup may lack, for people; empty if it is confirmed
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
        String failure,
        String warning) {

    /** The history of an earlier release has no warnings. */
    public BackupRun {
        warning = Objects.requireNonNullElse(warning, "");
    }

    /** What is done. */
    public enum Kind {
        /** It is made. */
        BACKUP,
        /** It is checked, file by file and message by message. */
        CHECK,
        /** It has replaced the data of its group. */
        RESTORE
    }

    /** How far it is. */
    public enum State {
        WAITING,
        RUNNING,
        DONE,
        FAILED
    }

    static BackupRun waiting(long id, Kind kind, String group, String folder, long nowMs) {
        return new BackupRun(
                id, kind, group, folder, State.WAITING, 0, 0, 0, 0, 0, nowMs, 0, "", "");
    }

    public boolean isOver() {
        return state == State.DONE || state == State.FAILED;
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
                "",
                "");
    }

    BackupRun ended(BackupSummary backup, long counted, String caveat, long nowMs) {
        return ended(State.DONE, backup, counted, nowMs, caveat);
    }

    BackupRun failed(String why, long nowMs) {
        return ended(State.FAILED, new BackupSummary(0, 0, 0), 0, nowMs, why);
    }

    private BackupRun ended(State how, BackupSummary backup, long counted, long nowMs, String why) {
        return new BackupRun(
                id,
                kind,
                group,
                folder,
                how,
                bytesDone,
                bytesTotal,
                backup.files(),
                backup.position(),
                counted,
                startedMs,
                nowMs - startedMs,
                how == State.FAILED ? why : "",
                how == State.FAILED ? "" : why);
    }
}
