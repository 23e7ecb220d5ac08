package io.waystation.interop;

import org.apache.rocketmq.common.message.MessageExt;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Records the messages that a consumer receives. It can also make the consumption of selected
 * messages fail once, which causes a retry. Thread-safe.
 */
final class Inbox {
    private final List<Delivery> deliveries = new ArrayList<>();
    private final Set<String> failing = new HashSet<>();

    private record Delivery(String queue, String description) {}

    synchronized void failOnce(String key) {
        failing.add(key);
    }

    /**
     * Records a delivery. Returns false if the consumer must report a failure for the message, and
     * true otherwise.
     */
    synchronized boolean accept(MessageExt message) {
        String description =
                "%s %s tag=%s retries=%s"
                        .formatted(
                                message.getKeys(),
                                new String(message.getBody(), StandardCharsets.UTF_8),
                                message.getTags(),
                                message.getReconsumeTimes());
        if (message.getReconsumeTimes() == 0) {
            description +=
                    " at=%s/%s level=%s timer=%s"
                            .formatted(
                                    message.getQueueId(),
                                    message.getQueueOffset(),
                                    message.getDelayTimeLevel(),
                                    message.getDeliverTimeMs() > 0);
        }
        deliveries.add(
                new Delivery(message.getBrokerName() + "/" + message.getQueueId(), description));
        return !failing.remove(message.getKeys());
    }

    synchronized int size() {
        return deliveries.size();
    }

    /**
     * Removes and returns the deliveries in a deterministic order. If {@code isOrdered} is true,
     * each queue's deliveries keep their arrival order.
     */
    synchronized List<String> drain(boolean isOrdered) {
        deliveries.sort(Comparator.comparing(isOrdered ? Delivery::queue : Delivery::description));
        List<String> drained = deliveries.stream().map(Delivery::description).toList();
        deliveries.clear();
        return drained;
    }
}
