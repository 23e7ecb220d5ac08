package io.waystation.migration.state;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stored document of a running migration. Immutable.
 *
 * @param brokers RocketMQ's broker names. Its name servers forget a stopped broker, which must not
 *     count as drained
 * @param splitGroups the consumer groups with a member that only RocketMQ knows
 * @param copied the offset of the next dead letter to copy, by queue
 */
public record Migration(
        Source source,
        Set<String> brokers,
        Map<String, Placement> topics,
        Set<String> splitGroups,
        Map<String, Long> copied) {

    public Migration {
        brokers = Collections.unmodifiableSet(new TreeSet<>(brokers));
        topics = Collections.unmodifiableMap(new TreeMap<>(topics));
        splitGroups = Collections.unmodifiableSet(new TreeSet<>(splitGroups));
        copied = Collections.unmodifiableMap(new TreeMap<>(copied));
    }

    public Placement placement(String topic) {
        return topics.getOrDefault(topic, Placement.INITIAL);
    }

    public Migration withPlacements(Map<String, Placement> changes) {
        Map<String, Placement> next = new TreeMap<>(topics);
        next.putAll(changes);
        return new Migration(source, brokers, next, splitGroups, copied);
    }

    /** Adds the names of brokers that RocketMQ has gained. */
    public Migration withBrokers(Set<String> names) {
        Set<String> next = new TreeSet<>(brokers);
        next.addAll(names);
        return new Migration(source, next, topics, splitGroups, copied);
    }

    public Migration withSplitGroups(Set<String> groups) {
        return new Migration(source, brokers, topics, groups, copied);
    }

    public Migration withCopied(String queue, long nextOffset) {
        Map<String, Long> next = new TreeMap<>(copied);
        next.put(queue, nextOffset);
        return new Migration(source, brokers, topics, splitGroups, next);
    }
}
