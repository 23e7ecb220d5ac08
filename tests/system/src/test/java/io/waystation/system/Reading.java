package io.waystation.system;

import io.waystation.system.client.PullConsumer;
import io.waystation.system.client.Pulled;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;

import java.util.ArrayList;
import java.util.List;

/** Reads topics from their first to their last message, independently of committed offsets. */
public final class Reading {
    private static final int PULL_MAX = 32;

    private Reading() {}

    /**
     * Waits until a topic has at least {@code count} messages, and reads all of them queue by
     * queue.
     */
    public static List<Received> topic(RocketClient client, String topic, int count) {
        try (PullConsumer consumer = client.pullConsumer("G-reader")) {
            ClientTest.await().ignoreExceptions().until(() -> count(consumer, topic) >= count);
            List<Received> all = new ArrayList<>();
            for (QueueRef queue : consumer.queues(topic)) {
                all.addAll(queue(consumer, queue));
            }
            return all;
        }
    }

    /** Reads one queue to its end. */
    public static List<Received> queue(PullConsumer consumer, QueueRef queue) {
        List<Received> all = new ArrayList<>();
        long end = consumer.maxOffset(queue);
        for (long at = consumer.minOffset(queue); at < end; ) {
            Pulled pulled = consumer.pull(queue, "*", at, PULL_MAX);
            all.addAll(pulled.messages());
            at = pulled.nextOffset();
        }
        return all;
    }

    public static List<String> bodies(List<Received> messages) {
        return messages.stream().map(Received::body).toList();
    }

    private static long count(PullConsumer consumer, String topic) {
        return consumer.queues(topic).stream()
                .mapToLong(queue -> consumer.maxOffset(queue) - consumer.minOffset(queue))
                .sum();
    }
}
