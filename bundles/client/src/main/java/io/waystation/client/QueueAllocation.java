package io.waystation.client;

import io.waystation.wire.body.MessageQueue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Assigns queues to group members with RocketMQ's average allocation strategy. Every member
 * computes the assignment from the same sorted lists, so Waystation and RocketMQ clients can share
 * a group. Stateless.
 */
final class QueueAllocation {

    private QueueAllocation() {}

    /**
     * Returns the consecutive queues assigned to one member. If the queues do not divide evenly,
     * the first members get one more each.
     *
     * @param queues all queues of a topic, sorted by {@link TopicRoute#ORDER}
     * @param members the client ids of all members of the consumer group, in any order
     */
    static List<MessageQueue> average(
            List<MessageQueue> queues, List<String> members, String member) {
        List<String> sorted = new ArrayList<>(members);
        Collections.sort(sorted);
        int index = sorted.indexOf(member);
        if (index < 0) {
            return Collections.emptyList();
        }
        int share = queues.size() / sorted.size();
        int remainder = queues.size() % sorted.size();
        int from = index * share + Math.min(index, remainder);
        int count = share + (index < remainder ? 1 : 0);
        return queues.subList(from, from + count);
    }
}
