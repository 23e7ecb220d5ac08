package io.waystation.broker.group.state;

import io.waystation.broker.group.format.QueueKey;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Indexes the consumer groups that have offsets by topic. It is changed only on the group's
 * executor, and may be read on any thread.
 */
final class GroupsByTopic {
    /** In how many queues each consumer group has an offset, by topic number. */
    private final Map<Integer, Map<String, Integer>> queues = new ConcurrentHashMap<>();

    private final Map<Integer, Set<String>> groups = new ConcurrentHashMap<>();

    Map<Integer, Set<String>> view() {
        return Collections.unmodifiableMap(groups);
    }

    /** Records that an offset was added (1) or removed (-1). */
    void count(QueueKey key, int change) {
        int topic = (int) (key.queue() >>> Integer.SIZE);
        Map<String, Integer> counts =
                queues.computeIfAbsent(topic, _ -> new ConcurrentSkipListMap<>());
        // Each log entry and state row decodes the name anew.
        counts.merge(
                key.group().intern(),
                change,
                (old, added) -> old + added == 0 ? null : old + added);
        if (counts.isEmpty()) {
            queues.remove(topic);
            groups.remove(topic);
        } else {
            groups.computeIfAbsent(topic, _ -> Collections.unmodifiableSet(counts.keySet()));
        }
    }
}
