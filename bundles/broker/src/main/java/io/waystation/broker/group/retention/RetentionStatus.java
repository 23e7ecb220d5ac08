package io.waystation.broker.group.retention;

/**
 * The state of retention on a master, with a preview of the operator's commands.
 *
 * @param diskPercent the usage of the master's disk in percent
 * @param pauseLeftMs running time until age retention resumes; 0 if it is not paused
 * @param unreadDeleted the total number of unread messages that the group has deleted
 * @param releasePosition the position to which releasing space would trim the log
 * @param releaseBytes the disk space that this would free unless a {@link TrimHold} limits it
 * @param onRelease the unread messages that releasing space would delete
 * @param onResume the unread messages that resuming age retention would delete
 */
public record RetentionStatus(
        int diskPercent,
        long pauseLeftMs,
        long unreadDeleted,
        long releasePosition,
        long releaseBytes,
        Unread onRelease,
        Unread onResume) {}
