package io.waystation.broker.group.retention;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.RetentionCheckpoint;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.retention.Unread.Backlog;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.spi.GroupName;
import io.waystation.spi.alarm.AlarmSubject;
import io.waystation.spi.alarm.AlarmSubject.Kind;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Raises the master's retention alarms. Each consumer group and each dead-letter topic has its own
 * alarm, so that a known backlog does not hide a new one. All other topics without a consumer group
 * share one alarm. Used on the group's executor.
 */
public final class RetentionAlarms {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionAlarms.class);
    private static final String DISK_PRESSURE = "DISK_PRESSURE";
    private static final String UNREAD_EXPIRING = "UNREAD_EXPIRING";
    private static final String UNREAD_HIDDEN = "UNREAD_HIDDEN";
    private static final String UNREAD_DELETED = "UNREAD_DELETED";
    private static final String RETENTION_PAUSED = "RETENTION_PAUSED";
    private static final String RETENTION_HELD = "RETENTION_HELD";
    private static final String RECLAIM_FAILED = "RECLAIM_FAILED";

    /** The most topics that one alarm names, because it travels in every status of the replica. */
    private static final int TOPICS_MAX = 100;

    private static final SharedLimit POLICIES =
            new SharedLimit(
                    "topic policies", TopicPolicy.COUNT_MAX, "Replace names with patterns.");

    private final GroupName group;
    private final GroupAlarms alarms;
    private final Predicate<String> isDeadLetterTopic;

    public RetentionAlarms(
            GroupName group, GroupAlarms alarms, Predicate<String> isDeadLetterTopic) {
        this.group = group;
        this.alarms = alarms;
        this.isDeadLetterTopic = isDeadLetterTopic;
    }

    /**
     * Reports what prevents retention from freeing disk space: unread messages, or a feature that
     * still needs a part of the log.
     *
     * @param holder the name of the {@link TrimHold} that limited how far the log was last trimmed,
     *     if any
     * @param deletesUnread whether the disk limit deletes unread messages
     */
    public void diskPressure(Unread unread, @Nullable String holder, boolean deletesUnread) {
        String outlook =
                deletesUnread
                        ? "They are deleted when the disk reaches broker.retention.diskPercent"
                        : "Sends are refused when the disk is almost full";
        List<ReplicaAlarm> raised =
                bySubject(
                        DISK_PRESSURE,
                        unread,
                        backlogs ->
                                "Unread messages hold disk space: %s. %s. Consume them, add space, or run 'waystation retention release %s'."
                                        .formatted(backlogs, outlook, group));
        if (holder != null) {
            raised.add(
                    new ReplicaAlarm(
                            DISK_PRESSURE,
                            holder,
                            0,
                            "Disk space is held by "
                                    + holder
                                    + ". Sends are refused when the disk is almost full."));
        }
        alarms.ofMaster().replace(DISK_PRESSURE, raised);
    }

    /** Reports the unread messages that are close to the age or size limit. */
    public void expiring(Unread unread) {
        alarms.ofMaster()
                .replace(
                        UNREAD_EXPIRING,
                        bySubject(
                                UNREAD_EXPIRING,
                                unread,
                                backlogs ->
                                        "Unread messages are close to the retention limit: "
                                                + backlogs
                                                + ". Consume them or raise the limit."));
    }

    /** Reports, for each topic, the unread messages that its settings hide from consumers. */
    void hidden(Unread unread) {
        UnaryOperator<String> message =
                backlogs ->
                        "Consumers cannot reach unread messages: "
                                + backlogs
                                + ". Restore the topic's read queues or its read permission.";
        alarms.ofMaster()
                .replace(UNREAD_HIDDEN, bySubject(UNREAD_HIDDEN, unread, Backlog::topic, message));
    }

    /** Logs a warning if a committed log trim has deleted unread messages. */
    void deleted(Unread unread, String cause) {
        if (unread.messages() == 0) {
            return;
        }
        LOG.warn(
                "Group {}: deleted {} unread messages because of {}: {}",
                group,
                unread.messages(),
                cause,
                unread.describe());
    }

    /** Reports the recorded losses of unread messages. */
    void lost(List<RemovalLog.Loss> losses) {
        Map<String, List<RemovalLog.Loss>> subjects =
                losses.stream()
                        .collect(
                                Collectors.groupingBy(
                                        loss -> subject(backlogOf(loss)),
                                        TreeMap::new,
                                        Collectors.toList()));
        List<ReplicaAlarm> raised = new ArrayList<>();
        subjects.forEach((subject, own) -> {
            String causes =
                    own.stream()
                            .map(RemovalLog.Loss::cause)
                            .distinct()
                            .sorted()
                            .map(Object::toString)
                            .collect(Collectors.joining(" and "));
            List<Backlog> backlogs = own.stream().map(RetentionAlarms::backlogOf).toList();
            raised.add(
                    alarm(UNREAD_DELETED, subject, backlogs, text -> describeLoss(causes, text)));
        });
        alarms.ofMaster().replace(UNREAD_DELETED, raised);
    }

    private static Backlog backlogOf(RemovalLog.Loss loss) {
        return new Backlog(loss.consumerGroup(), loss.topic(), loss.messages());
    }

    private static String describeLoss(String cause, String backlogs) {
        return "Unread messages were deleted because of " + cause + ": " + backlogs + ".";
    }

    /** Reports that age retention is paused; the alarm's value is the number of hours left. */
    public void paused(RetentionCheckpoint state) {
        long hoursLeft = Math.ceilDiv(state.pauseLeftMs(), TimeUnit.HOURS.toMillis(1));
        Duration gap = Duration.ofMillis(state.gapMs()).abs();
        String cause =
                state.gapMs() < 0
                        ? "The clock was set back by"
                        : "The clock jumped ahead, or the group was down, for";
        String message =
                "%s %d h %d min. Age retention is paused for %d h. Check the clock, then run 'waystation retention resume %s'."
                        .formatted(cause, gap.toHours(), gap.toMinutesPart(), hoursLeft, group);
        alarms.ofMaster().raise(new ReplicaAlarm(RETENTION_PAUSED, "", hoursLeft, message));
    }

    /** Clears the alarm that reports a pause of age-based retention. */
    public void notPaused() {
        alarms.ofMaster().clear(RETENTION_PAUSED, "");
    }

    /** Reports that the limits would delete messages, but wait for an operator's confirmation. */
    void held(Unread unread, boolean awaitsNodes) {
        String cause =
                awaitsNodes
                        ? "Retention waits for the settings of every node of both sites. Start and"
                                + " upgrade them"
                        : "A lower retention limit or topic policy from a file, a restore or the"
                                + " other site would delete unread messages: "
                                + unread.describe()
                                + ". Raise the limit";
        String message = cause + ", or run 'waystation retention confirm " + group + "'.";
        alarms.ofMaster().raise(new ReplicaAlarm(RETENTION_HELD, "", unread.messages(), message));
    }

    /**
     * Reports why this replica, whether master or not, cannot rewrite its segments; null if it can.
     */
    void reclaimProblem(@Nullable String problem) {
        if (problem == null) {
            alarms.clear(RECLAIM_FAILED, "");
        } else {
            alarms.raise(
                    new ReplicaAlarm(
                            RECLAIM_FAILED,
                            "",
                            0,
                            "Failed to reclaim the space of deleted messages: " + problem));
        }
    }

    void notHeld() {
        alarms.ofMaster().clear(RETENTION_HELD, "");
    }

    void policyCount(int count) {
        POLICIES.report(count, alarms.ofMaster());
    }

    private List<ReplicaAlarm> bySubject(
            String kind, Unread unread, UnaryOperator<String> message) {
        return bySubject(kind, unread, this::subject, message);
    }

    private List<ReplicaAlarm> bySubject(
            String kind,
            Unread unread,
            Function<Backlog, String> subjectOf,
            UnaryOperator<String> message) {
        List<ReplicaAlarm> raised = new ArrayList<>();
        Map<String, List<Backlog>> subjects =
                unread.backlogs().stream()
                        .collect(
                                Collectors.groupingBy(
                                        subjectOf, LinkedHashMap::new, Collectors.toList()));
        subjects.forEach(
                (subject, backlogs) -> raised.add(alarm(kind, subject, backlogs, message)));
        return raised;
    }

    private ReplicaAlarm alarm(
            String kind, String subject, List<Backlog> backlogs, UnaryOperator<String> message) {
        Unread unread = new Unread(backlogs.stream().mapToLong(Backlog::messages).sum(), backlogs);
        return new ReplicaAlarm(
                kind,
                subject,
                unread.messages(),
                message.apply(unread.describe()),
                subjects(unread));
    }

    /** Returns the consumer group of the largest backlog, and the most affected topics. */
    private List<AlarmSubject> subjects(Unread unread) {
        Backlog largest = unread.backlogs().getFirst();
        String reader =
                isDeadLetterTopic.test(largest.topic())
                        ? largest.topic().substring(Names.DEAD_LETTER_PREFIX.length())
                        : largest.consumerGroup();
        Map<String, Long> topics = new LinkedHashMap<>();
        unread.backlogs().forEach(each -> topics.merge(each.topic(), each.messages(), Long::sum));
        return Stream.concat(
                        Stream.of(Kind.CONSUMER_GROUP.named(reader)).filter(_ -> !reader.isEmpty()),
                        topics.entrySet().stream()
                                .limit(TOPICS_MAX)
                                .map(each ->
                                        new AlarmSubject(
                                                Kind.TOPIC, each.getKey(), each.getValue())))
                .toList();
    }

    private String subject(Backlog backlog) {
        return isDeadLetterTopic.test(backlog.topic()) ? backlog.topic() : backlog.consumerGroup();
    }
}
