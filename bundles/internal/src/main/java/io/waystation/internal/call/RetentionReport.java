package io.waystation.internal.call;

/**
 * The retention state of a broker group's master, with previews of the {@link RetentionCalls}
 * {@code release}, {@code resume} and {@code confirm}.
 *
 * @param diskPercent the master's disk usage
 * @param pauseLeftMs the remaining uptime until time-based retention resumes; 0 if it is not paused
 * @param unreadDeleted the total number of unread messages that the group has deleted
 * @param releasePosition the log position up to which {@code release} would delete
 * @param releaseBytes the maximum disk space that {@code release} would free; 0 without disk
 *     pressure
 * @param releaseUnread the number of unread messages that {@code release} would delete
 * @param releaseBacklogs the topics and consumer groups of those messages, as English text
 * @param resumeUnread the number of unread messages that resuming time-based retention would delete
 * @param resumeBacklogs the topics and consumer groups of those messages, as English text
 * @param confirmUnread the number of unread messages that confirming the limits would delete
 * @param confirmBacklogs the topics and consumer groups of those messages, as English text
 * @param retentionHours the age at which unread messages are deleted; 0 if they stay
 * @param consumedHours the age at which consumed messages are deleted; 0 if they stay
 * @param retentionBytes the size limit in force; 0 if there is none
 * @param diskPercentMax the value of {@code broker.retention.diskPercent} in force
 * @param reclaimPendingBytes the disk space that the master's planned rewrites will free
 * @param reclaimedBytes the disk space that its rewrites have freed since it started
 */
public record RetentionReport(
        String group,
        long diskPercent,
        long pauseLeftMs,
        long unreadDeleted,
        long releasePosition,
        long releaseBytes,
        long releaseUnread,
        String releaseBacklogs,
        long resumeUnread,
        String resumeBacklogs,
        long confirmUnread,
        String confirmBacklogs,
        long retentionHours,
        long consumedHours,
        long retentionBytes,
        long diskPercentMax,
        long reclaimPendingBytes,
        long reclaimedBytes) {}
