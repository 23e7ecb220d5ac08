package io.waystation.management.retention;

import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * The state of retention on a broker group's master, and what an operator's actions would delete.
 *
 * @param diskPercent share of the master's disk in use
 * @param pauseLeftMs running time until age retention resumes; 0 if it is not paused
 * @param unreadDeleted unread messages that the group has deleted in total
 * @param releasePosition log position up to which releasing space would delete
 * @param releaseBytes disk space that this would free at most; 0 without disk pressure
 * @param releaseUnread unread messages that this would delete
 * @param releaseBacklogs their topics and consumer groups, as English text
 * @param resumeUnread unread messages that resuming age retention would delete
 * @param resumeBacklogs their topics and consumer groups, as English text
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
