package io.waystation.broker.group.retention;

import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.format.RemovalCause;
import io.waystation.broker.group.metadata.RemovalLog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What one plan removes, by topic and cause. Previews, records, alarms, events and metrics all take
 * their figures from it. Not thread-safe.
 */
final class Removals {
    private static final int LOSSES_MAX = 1_000;

    /** The new first offset of each queue that loses messages. */
    final Map<Long, Long> firstOffsets = new HashMap<>();

    private final Map<Removal.Key, Tally> tallies = new LinkedHashMap<>();

    private static final class Tally {
        long messages;
        long unread;
        final Map<String, Long> unreadByGroup = new HashMap<>();
    }

    /**
     * Adds a range of one queue.
     *
     * @param unreadByGroup how many of the messages each reader has not consumed
     */
    void add(Removal.Key key, long messages, Map<String, Long> unreadByGroup) {
        Tally tally = tallies.computeIfAbsent(key, _ -> new Tally());
        tally.messages += messages;
        tally.unread += unreadByGroup.values().stream().mapToLong(Long::longValue).max().orElse(0);
        unreadByGroup.forEach(
                (group, unread) -> tally.unreadByGroup.merge(group, unread, Long::sum));
    }

    List<RemovalLog.Count> counts() {
        return tallies.entrySet().stream()
                .map(each ->
                        new RemovalLog.Count(
                                each.getKey(), each.getValue().messages, each.getValue().unread))
                .toList();
    }

    /**
     * Returns the causes in existing topics. A deleted topic has no reader that misses anything.
     */
    Set<RemovalCause> causes() {
        Set<RemovalCause> causes = EnumSet.noneOf(RemovalCause.class);
        tallies.keySet().forEach(key -> causes.add(key.cause()));
        causes.remove(RemovalCause.TOPIC_DELETED);
        return causes;
    }

    /** Returns the largest losses of unread messages in existing topics. */
    List<RemovalLog.Loss> losses() {
        return causes().stream()
                .flatMap(cause ->
                        unread(cause::equals).backlogs().stream()
                                .collect(
                                        Collectors.groupingBy(
                                                each -> List.of(each.topic(), each.consumerGroup()),
                                                Collectors.summingLong(Unread.Backlog::messages)))
                                .entrySet()
                                .stream()
                                .map(each ->
                                        new RemovalLog.Loss(
                                                each.getKey().getFirst(),
                                                each.getKey().getLast(),
                                                cause,
                                                each.getValue())))
                .sorted(Comparator.comparingLong(RemovalLog.Loss::messages).reversed())
                .limit(LOSSES_MAX)
                .toList();
    }

    /** Returns the unread messages of existing topics. */
    Unread unread() {
        return unread(cause -> cause != RemovalCause.TOPIC_DELETED);
    }

    Unread unread(Predicate<RemovalCause> causes) {
        long messages = 0;
        List<Unread.Backlog> backlogs = new ArrayList<>();
        for (Map.Entry<Removal.Key, Tally> each : tallies.entrySet()) {
            if (causes.test(each.getKey().cause())) {
                messages += each.getValue().unread;
                each.getValue()
                        .unreadByGroup
                        .forEach((group, unread) ->
                                backlogs.add(
                                        new Unread.Backlog(group, each.getKey().topic(), unread)));
            }
        }
        return new Unread(messages, backlogs);
    }
}
