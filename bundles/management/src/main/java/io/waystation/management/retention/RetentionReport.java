package io.waystation.management.retention;

import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * The state of retention on a broker group's master, and the effect of an operator's retention
 * actions.
 *
 * @param diskPercent the master's disk usage
 * @param pauseLeftMs the uptime that remains until age retention resumes; 0 if it is not paused
 * @param unreadDeleted the total number of unread messages that the group has deleted
 * @param releasePosition the log position up to which a release would delete
 * @param releaseBytes the maximum disk space that a release would free; 0 without disk pressure
 * @param releaseUnread the number of unread messages that a release would delete
 * @param releaseBacklogs the topics and consumer groups of those messages, as English text
 * @param resumeUnread the number of unread messages that resuming age retention would delete
 * @param resumeBacklogs the topics and consumer groups of those messages, as English text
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
        String resumeBacklogs) {
    static RetentionReport of(String group, Map<String, String> fields) {
        UnaryOperator<String> text = name -> Objects.requireNonNull(fields.get(name), name);
        ToLongFunction<String> number = name -> Long.parseLong(text.apply(name));
        return new RetentionReport(
                group,
                number.applyAsLong("diskPercent"),
                number.applyAsLong("pauseLeftMs"),
                number.applyAsLong("unreadDeleted"),
                number.applyAsLong("releasePosition"),
                number.applyAsLong("releaseBytes"),
                number.applyAsLong("releaseUnread"),
                text.apply("releaseBacklogs"),
                number.applyAsLong("resumeUnread"),
                text.apply("resumeBacklogs"));
    }
}
