package io.waystation.system.migration;

import static io.waystation.system.migration.SmallMigration.HERE;
import static io.waystation.system.migration.SmallMigration.THERE;
import static io.waystation.system.migration.SmallMigration.assertContains;
import static io.waystation.system.migration.SmallMigration.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.LiteConsumer;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Runs a whole migration without a waiver, and switches RocketMQ off as soon as it has finished.
 * The clients' own records must show that each group has received every acknowledged message.
 */
@Tag("full")
@Tag("migration")
final class MigrationCountTest {
    private static final String ORDERS = "orders";
    private static final String CLICKS = "clicks";
    private static final String PRICES = "prices";
    private static final List<String> TOPICS = List.of(ORDERS, CLICKS, PRICES);
    private static final int QUEUES = 4;
    private static final int SLOW_LEVEL = 19;

    private final Map<String, Set<String>> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> received = new ConcurrentHashMap<>();
    private final List<PushConsumer> billing = new ArrayList<>();
    private final List<PushConsumer> others = new ArrayList<>();

    @AutoClose
    private final SmallMigration migration =
            new SmallMigration(List.of("messageDelayLevel=" + "1s ".repeat(18) + "30s"), Map.of());

    @Test
    void everyGroupReceivesWhatWasAcknowledged() {
        migration.startServers();
        migration.addTopics(QUEUES, ORDERS, CLICKS, PRICES);
        try (RocketClient client = migration.joined()) {
            Producer producer = client.producer(ProducerOptions.of("shop").pollMs(1_000));
            startPushConsumers(client);
            LiteConsumer flink = client.assigned("flink", queues(CLICKS, THERE), "*");
            TOPICS.forEach(topic -> send(producer, topic, 200, UnaryOperator.identity()));
            flink.commit(queues(CLICKS, THERE).getFirst(), 0);

            migration.whenPossible("switch", "*");
            TOPICS.forEach(topic ->
                    await(() ->
                            assertEquals(
                                    HERE, send(producer, topic, 1, UnaryOperator.identity()))));
            assertContains(migration.migrate("finish").err(), "clicks (flink: ");
            await(() -> {
                poll(flink);
                assertEquals("SETTLED", migration.topic(CLICKS).path("stage").asText());
            });

            await(() -> assertShare(HERE));
            deliverALateMessage();
            await(() -> assertShare(HERE));
            // Neither kind of consumer could resume a withdrawn queue.
            assertEquals(2 * QUEUES, others.getFirst().assigned().size());
            assertEquals(2 * QUEUES, flink.queues(CLICKS).size());

            // The finish must wait for these, although their topic's queues are withdrawn.
            try (RocketClient old = migration.old()) {
                send(old.producer("planner"), ORDERS, 10, message -> message.delayed(SLOW_LEVEL));
            }
            migration.whenPossible("finish");
            migration.source.kill();

            flink.close();
            TOPICS.forEach(topic -> send(producer, topic, 100, UnaryOperator.identity()));
            LiteConsumer rediscovered = client.assigned("flink", queues(CLICKS, HERE), "*");
            await(() -> {
                poll(rediscovered);
                Map.of("billing", ORDERS, "audit", ORDERS, "cache", PRICES, "flink", CLICKS)
                        .forEach(this::assertReceived);
            });
        }
    }

    private void startPushConsumers(RocketClient client) {
        for (int i = 0; i < QUEUES; i++) {
            billing.add(client.pushConsumer(options("billing", ORDERS), this::bill));
        }
        others.add(
                client.pushConsumer(
                        options("cache", PRICES).toEveryMember(), each -> record("cache", each)));
        others.add(client.pushConsumer(options("audit", ORDERS), each -> record("audit", each)));
        await(() -> assertShare(THERE));
        await(() -> others.forEach(each -> assertEquals(QUEUES, each.assigned().size())));
    }

    private static PushOptions options(String group, String topic) {
        return PushOptions.of(group, topic).commitEveryMs(500);
    }

    /** Some messages succeed only as retries. */
    private boolean bill(Received message) {
        return (!message.body().endsWith("7") || message.reconsumeTimes() > 0)
                && record("billing", message);
    }

    private boolean record(String group, Received message) {
        setOf(received, group).add(message.body());
        return true;
    }

    private static Set<String> setOf(Map<String, Set<String>> sets, String key) {
        return sets.computeIfAbsent(key, _ -> ConcurrentHashMap.newKeySet());
    }

    /** Returns the broker of the last send. */
    private String send(
            Producer producer, String topic, int count, UnaryOperator<Outgoing> change) {
        String broker = "";
        for (int i = 0; i < count; i++) {
            String body = topic + " " + setOf(acknowledged, topic).size();
            Sent sent = producer.send(change.apply(Outgoing.of(topic, body)));
            assertTrue(sent.ok(), sent::toString);
            setOf(acknowledged, topic).add(body);
            broker = sent.queue().broker();
        }
        return broker;
    }

    private static List<QueueRef> queues(String topic, String broker) {
        return IntStream.range(0, QUEUES).mapToObj(id -> new QueueRef(topic, broker, id)).toList();
    }

    /** Reads what is there, and commits it. */
    private void poll(LiteConsumer flink) {
        Map<QueueRef, Long> next = new HashMap<>();
        for (List<Received> batch = flink.poll(200); !batch.isEmpty(); batch = flink.poll(200)) {
            for (Received each : batch) {
                record("flink", each);
                next.merge(each.queue(), each.offset() + 1, Math::max);
            }
        }
        next.forEach(flink::commit);
    }

    /** Checks that each member has one queue, which is at the given broker. */
    private void assertShare(String broker) {
        billing.forEach(PushConsumer::rebalance);
        others.forEach(PushConsumer::rebalance);
        for (PushConsumer member : billing) {
            assertEquals(
                    List.of(broker), member.assigned().stream().map(QueueRef::broker).toList());
        }
    }

    /** A forgotten application sends to a queue that has been withdrawn. */
    private void deliverALateMessage() {
        try (RocketClient old = migration.old()) {
            assertEquals(
                    THERE, send(old.producer("forgotten"), ORDERS, 1, UnaryOperator.identity()));
        }
        await(() -> {
            billing.forEach(PushConsumer::rebalance);
            assertReceived("billing", ORDERS);
        });
    }

    private void assertReceived(String group, String topic) {
        Set<String> missing = new TreeSet<>(setOf(acknowledged, topic));
        missing.removeAll(setOf(received, group));
        assertEquals(Set.of(), missing, group);
        assertEquals(setOf(acknowledged, topic).size(), setOf(received, group).size(), group);
    }
}
