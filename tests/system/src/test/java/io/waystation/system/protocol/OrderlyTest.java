package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.Reading;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Tests orderly consumers, which lock a queue and consume its messages one at a time. */
final class OrderlyTest extends BrokerTest {
    private static final int COUNT = 40;
    private static final Duration REBALANCE_INTERVAL = Duration.ofSeconds(1);

    private final Queue<Received> received = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    @EachClient
    void keepsTheOrderOfAQueueThroughARetry(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        client.pushConsumer(
                PushOptions.of(group, topic).inOrder(),
                it -> {
                    if (it.body().equals("7") && failures.merge("7", 1, Integer::sum) < 3) {
                        return false;
                    }
                    return !it.queue().equals(queue) || received.add(it);
                });
        fill(client, queue, "", COUNT);
        await().until(() -> received.size() >= COUNT);
        assertEquals(numbers(0, COUNT), bodies());
        assertEquals(3, failures.get("7"));
    }

    @EachVersion
    @OwnServer
    void queuesAreLockedForOneMemberAndStaySoAfterKill(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        Producer producer = client.producer("P-" + group);
        List<QueueRef> queues = producer.queues(topic);
        PushConsumer one = orderly(client);
        PushConsumer two = orderly(client);
        awaitShared(queues, one, two);
        fill(client, queue, "", COUNT);
        await().until(() -> received.size() >= COUNT);
        assertEquals(numbers(0, COUNT), bodies());

        killServerUnderClients();
        received.clear();
        // Only the first send may fail, while the producer reconnects.
        Outgoing first = Outgoing.of(topic, Integer.toString(COUNT));
        await().ignoreExceptions().until(() -> producer.send(first, queue).ok());
        for (String body : numbers(COUNT + 1, 2 * COUNT)) {
            assertTrue(producer.send(Outgoing.of(topic, body), queue).ok());
        }
        await().until(() -> bodies().containsAll(numbers(COUNT, 2 * COUNT)));
        List<String> fresh =
                bodies().stream()
                        .filter(body -> Integer.parseInt(body) >= COUNT)
                        .distinct()
                        .toList();
        assertEquals(numbers(COUNT, 2 * COUNT), fresh);
        awaitShared(queues, one, two);
    }

    @EachClient
    void deadLettersAMessageAtTheRetryLimit(ClientVersion version) {
        RocketClient client = connect(version);
        QueueRef queue = emptyQueue(client);
        client.pushConsumer(
                PushOptions.of(group, topic).inOrder().retriedAtMost(1),
                it -> {
                    received.add(it);
                    return !it.body().equals("1");
                });
        fill(client, queue, "", 3);
        await().until(() -> bodies().contains("2"));
        assertEquals(
                List.of("0", "1", "1", "2"), bodies().stream().filter(this::isNumber).toList());
        assertEquals(List.of("1"), Reading.bodies(Reading.topic(client, "%DLQ%" + group, 1)));
    }

    /**
     * Triggers rebalances until the consumers share the queues. A consumer that finds a queue still
     * locked would otherwise retry only after 20 s.
     */
    private static void awaitShared(List<QueueRef> queues, PushConsumer one, PushConsumer two) {
        await().pollInterval(REBALANCE_INTERVAL)
                .until(() -> {
                    one.rebalance();
                    two.rebalance();
                    return areShared(queues, one, two);
                });
    }

    private boolean isNumber(String body) {
        return body.chars().allMatch(Character::isDigit);
    }

    private PushConsumer orderly(RocketClient client) {
        return client.pushConsumer(
                PushOptions.of(group, topic).inOrder().commitEveryMs(500),
                it -> !isNumber(it.body()) || received.add(it));
    }

    private List<String> bodies() {
        return received.stream().map(Received::body).toList();
    }
}
