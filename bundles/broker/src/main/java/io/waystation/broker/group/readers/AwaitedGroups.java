package io.waystation.broker.group.readers;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.group.state.GroupState;
import io.waystation.spi.GroupName;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Requests the readers of the groups for which new topics wait, and raises an alarm for each topic
 * that waits for a silent one. Confined to the group's executor, except for {@link #isSilent}.
 */
final class AwaitedGroups {
    private static final String READERS_UNKNOWN = "READERS_UNKNOWN";
    private static final long REQUEST_NS = TimeUnit.SECONDS.toNanos(5);

    /** An ordinary election ends well within this time. */
    private static final long SILENT_NS = TimeUnit.SECONDS.toNanos(30);

    private final GroupState state;
    private final GroupAlarms alarms;
    private final Map<GroupName, Wait> waits = new HashMap<>();
    private volatile Set<GroupName> silent = Set.of();
    private long reportNs;

    private static final class Wait {
        final int listedTopic;
        final long sinceNs;
        long requestNs;

        Wait(int listedTopic, long nowNs) {
            this.listedTopic = listedTopic;
            sinceNs = nowNs;
            requestNs = nowNs;
        }
    }

    AwaitedGroups(GroupState state, GroupAlarms alarms) {
        this.state = state;
        this.alarms = alarms;
    }

    /** Returns whether a topic waits for a broker group that is taking unusually long. */
    boolean isSilent(TopicSettings topic) {
        return !silentFor(topic).isEmpty();
    }

    void clear() {
        waits.clear();
        silent = Set.of();
    }

    void update(Peers peers, long nowNs) {
        Map<GroupName, Integer> listed = state.readers().listedTopics();
        waits.entrySet()
                .removeIf(each ->
                        listed.getOrDefault(each.getKey(), -1) != each.getValue().listedTopic);
        listed.forEach((group, topic) -> {
            if (topic < state.lastTopicNumber()) {
                waits.putIfAbsent(group, new Wait(topic, nowNs));
            }
        });
        waits.forEach((group, wait) -> {
            if (nowNs - wait.requestNs >= 0) {
                wait.requestNs = nowNs + REQUEST_NS;
                peers.requestList(group);
            }
        });
        report(nowNs);
    }

    private void report(long nowNs) {
        Set<GroupName> before = silent;
        silent =
                waits.entrySet().stream()
                        .filter(each -> nowNs - each.getValue().sinceNs >= SILENT_NS)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toUnmodifiableSet());
        if (silent.equals(before) && (silent.isEmpty() || nowNs - reportNs < 0)) {
            return;
        }
        reportNs = nowNs + REQUEST_NS;
        List<ReplicaAlarm> raised = new ArrayList<>();
        for (TopicSettings topic : state.topics()) {
            List<String> groups = silentFor(topic);
            if (!groups.isEmpty()) {
                String message = describe(topic, String.join(", ", groups));
                raised.add(new ReplicaAlarm(READERS_UNKNOWN, topic.name(), groups.size(), message));
            }
            if (raised.size() == GroupAlarms.SUBJECTS_MAX) {
                break;
            }
        }
        alarms.ofMaster().replace(READERS_UNKNOWN, raised);
    }

    private String describe(TopicSettings topic, String groups) {
        return StateLimits.isAtReaderLimit(state)
                ? "Topic %s keeps its consumed messages, because this broker group has reached its limit of %d readers of other broker groups, and cannot record those of %s. Delete unused topics and consumer groups."
                        .formatted(topic.name(), StateLimits.READERS_MAX, groups)
                : "Topic %s keeps its consumed messages, because it may have unknown readers in a broker group that has not responded since the topic was created: %s. Start that group, or remove it."
                        .formatted(topic.name(), groups);
    }

    private List<String> silentFor(TopicSettings topic) {
        return state.readers().awaitedBy(topic).stream()
                .filter(silent::contains)
                .map(GroupName::value)
                .sorted()
                .toList();
    }
}
