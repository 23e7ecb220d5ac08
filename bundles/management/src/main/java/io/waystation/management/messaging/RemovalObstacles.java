package io.waystation.management.messaging;

import io.waystation.client.GroupTopics;
import io.waystation.client.Puller;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.call.TopicName;
import io.waystation.internal.call.TopicSummary;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the messages that removing a topic from one broker group would lose. Thread-safe; blocks.
 *
 * @param isVisible whether an obstacle may name a consumer group
 */
record RemovalObstacles(Cluster cluster, Predicate<Resource> isVisible) {

    /** Describes those messages, or returns an empty text if there are none. */
    Text describe(GroupTopics group, String topic) {
        // A message moves from the scheduled or half state to the topic, and from there to a retry
        // topic. Count in the same order, so that a message that moves during the count is not
        // missed.
        long pending = group.waiting(topic);
        if (pending != 0) {
            return pending < 0
                    ? Text.of("LEFT_PENDING_UNKNOWN", "perhaps some scheduled or half messages")
                    : Text.of("LEFT_PENDING", "{0} scheduled or half messages", pending);
        }
        List<Text> left = unconsumed(group, topic);
        TopicCalls.Figures figures =
                cluster.call(group.master(), TopicCalls.SUMMARY, new TopicName(topic));
        long unimported = figures.unimported();
        if (unimported > 0) {
            left.add(
                    Text.of(
                            "LEFT_FOR_JMS",
                            "{0} messages for a linked JMS destination",
                            unimported));
        }
        long ageMs = figures.promisedAgeMs();
        long promised = ageMs == 0 ? 0 : countYoungerThan(group, topic, ageMs);
        if (promised > 0) {
            String policy =
                    figures.summary().limits().stream()
                            .filter(limit -> limit.name().equals("age"))
                            .map(TopicSummary.Limit::policy)
                            .findAny()
                            .orElse("");
            left.add(
                    Text.of(
                            "LEFT_PROMISED",
                            "{0} messages within the age that policy '{1}' promises",
                            promised,
                            policy));
        }
        return Text.join(", ", left);
    }

    private List<Text> unconsumed(GroupTopics group, String topic) {
        // A consumer group in any broker group is a reader.
        Set<String> consumers = cluster.completeAdmin().consumerGroups(topic);
        long unread = consumers.isEmpty() ? group.messages(topic) : 0;
        List<Text> left = new ArrayList<>();
        if (unread > 0) {
            left.add(
                    Text.of(
                            "LEFT_UNASKED",
                            "{0} messages that no consumer group has asked for",
                            unread));
        }
        for (String consumer : consumers) {
            long own = group.backlog(consumer, topic);
            long retries =
                    Stream.of("_", "+")
                            .map(separator -> Names.retryTopic(consumer) + separator + topic)
                            .mapToLong(popRetries -> group.backlog(consumer, popRetries))
                            .sum();
            if (own + retries > 0) {
                Text name =
                        isVisible.test(Resource.group(consumer))
                                ? Text.plain(consumer)
                                : Text.of("LEFT_HIDDEN_GROUP", "another consumer group");
                left.add(Text.of("LEFT_FOR_GROUP", "{0} messages for {1}", own + retries, name));
            }
        }
        return left;
    }

    private long countYoungerThan(GroupTopics group, String topic, long ageMs) {
        Puller puller = cluster.client().puller(Cluster.CONSOLE_GROUP);
        long sinceMs = Math.max(0, System.currentTimeMillis() - ageMs);
        long messages = 0;
        for (MessageQueue queue : cluster.completeAdmin().topicStats(topic).keySet()) {
            if (queue.brokerName().equals(group.name())) {
                messages += puller.count(queue, puller.offsetAt(queue, sinceMs), Long.MAX_VALUE);
            }
        }
        return messages;
    }
}
