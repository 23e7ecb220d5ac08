package io.waystation.broker.group.retention;

/**
 * The state of retention on a master, and what an operator's actions would delete.
 *
 * @param diskPercent share of the master's disk in use
 * @param pauseLeftMs running time until age retention resumes; 0 if it is not paused
 * @param unreadDeleted unread messages that the group has deleted in total
 * @param releasePosition where releasing space would trim the log
 * @param releaseBytes disk space that this would free unless a {@link TrimHold} limits it
 * @param onRelease what releasing space would delete
 * @param onResume what resuming age retention would delete
 */
public record RetentionStatus(
        int diskPercent,
        long pauseLeftMs,
        long unreadDeleted,
        long releasePosition,
        long releaseBytes,
        Unread onRelease,
        Unread onResume) {}
