package io.waystation.broker.group.retention;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.internal.store.ReclaimStatus;

/**
 * The state of retention on a master, with a preview of what {@link RetentionControl#release} and
 * {@link RetentionControl#resume} would delete.
 *
 * @param diskPercent the usage of the master's disk in percent
 * @param pauseLeftMs the time until age-based retention resumes, not counting downtime; 0 if it is
 *     not paused
 * @param unreadDeleted the total number of unread messages that the group has deleted
 * @param releasePosition the position to which {@code release} would trim the log
 * @param releaseBytes the disk space that {@code release} would free unless a {@link TrimHold}
 *     limits it
 * @param onRelease the unread messages that {@code release} would delete
 * @param onResume the unread messages that would be deleted after {@code resume}
 * @param onConfirm the unread messages that would be deleted after {@code confirm}
 * @param limits the group's limits in force
 * @param reclaim the master's progress in reclaiming space
 */
public record RetentionStatus(
        int diskPercent,
        long pauseLeftMs,
        long unreadDeleted,
        long releasePosition,
        long releaseBytes,
        Unread onRelease,
        Unread onResume,
        Unread onConfirm,
        GroupSetup.Retention limits,
        ReclaimStatus reclaim) {}
