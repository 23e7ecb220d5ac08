package io.waystation.internal.store;

/**
 * The part of a group's log that a backup can replay, which decides the points in time that it can
 * restore. Immutable.
 *
 * @param fromPosition the position from which retention has deleted nothing from the log
 * @param lastRecordMs the store time of the last record in epoch milliseconds; later times need no
 *     replay
 */
public record BackupLog(long fromPosition, long lastRecordMs) {
    /** The value for a backup that does not tell, which excludes no point in time. */
    public static final BackupLog UNKNOWN = new BackupLog(0, 0);
}
