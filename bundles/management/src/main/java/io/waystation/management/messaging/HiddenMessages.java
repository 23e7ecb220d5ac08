package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.core.connect.Topic;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.MessageQueue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The messages of a topic that consumers cannot reach with a certain number of read queues.
 *
 * @param unread the number of them that a consumer group has not consumed; all of them if the topic
 *     has no consumer group, or a broadcasting one
 * @param queuesNeeded the number of read queues that would reach all of them; 0 if there are none
 */
public record HiddenMessages(long unread, int queuesNeeded) {
    static HiddenMessages now(Admin admin, String topic) {
        Map<String, Integer> readable =
                admin.brokerGroups()
                        .query(group ->
                                group.find(topic)
                                        .map(Topic::of)
                                        .filter(Topic::readable)
                                        .map(Topic::readQueues)
                                        .orElse(0));
        return beyond(admin, topic, group -> readable.getOrDefault(group, Integer.MAX_VALUE));
    }

    static HiddenMessages beyond(Admin admin, String topic, int readQueues) {
        return beyond(admin, topic, _ -> readQueues);
    }

    private static HiddenMessages beyond(
            Admin admin, String topic, ToIntFunction<String> readQueues) {
        Map<MessageQueue, Long> stored = new HashMap<>();
        admin.topicStats(topic)
                .forEach((queue, offsets) -> {
                    if (queue.queueId() >= readQueues.applyAsInt(queue.brokerName())
                            && offsets.messageCount() > 0) {
                        stored.put(queue, offsets.messageCount());
                    }
                });
        if (stored.isEmpty()) {
            return new HiddenMessages(0, 0);
        }
        List<String> groups =
                admin.consumerGroups(topic).stream()
                        .filter(group -> !group.equals(Cluster.CONSOLE_GROUP))
                        .toList();
        List<Map<MessageQueue, ConsumeOffset>> progress = Requests.map(groups, admin::progress);
        return new HiddenMessages(
                stored.entrySet().stream()
                        .mapToLong(queue -> largestLag(progress, queue.getKey(), queue.getValue()))
                        .sum(),
                stored.keySet().stream().mapToInt(MessageQueue::queueId).max().orElseThrow() + 1);
    }

    private static long largestLag(
            List<Map<MessageQueue, ConsumeOffset>> progress, MessageQueue queue, long stored) {
        return progress.stream()
                .map(group -> group.get(queue))
                .mapToLong(offset -> offset == null || offset.lag() < 0 ? stored : offset.lag())
                .max()
                .orElse(stored);
    }

    /**
     * Returns whether a change that hides these messages should keep the read queues at first. Even
     * consumed queues are drained, because producers write to them until they refresh their routes.
     */
    public boolean needsDraining(Topic current, Topic desired) {
        return desired.readQueues() < Math.min(current.readQueues(), queuesNeeded)
                && (unread > 0 || current.writeQueues() > desired.readQueues());
    }
}
