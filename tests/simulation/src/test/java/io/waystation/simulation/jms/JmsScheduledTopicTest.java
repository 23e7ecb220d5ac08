package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.PROPERTIES;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the messages that a topic routes when they are due. */
final class JmsScheduledTopicTest {
    private static final JmsAddress TOPIC = JmsAddress.topic("VirtualTopic.T");
    private static final long DELAY_MS = 10_000;

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void theSubscriptionsThatExistThenGetTheMessage() {
        long stopped = client.open(TOPIC);
        client.send(scheduled("a"), scheduled("b").with(PROPERTIES, Map.of("kind", 1)));
        client.close(stopped);
        ModelClient other = node.connect();
        long remote = other.open(fields(DESTINATION, TOPIC).with(JmsField.NO_LOCAL, true));
        long local = client.open(fields(DESTINATION, TOPIC).with(JmsField.NO_LOCAL, true));
        long selective =
                client.open(fields(DESTINATION, TOPIC).with(JmsField.SELECTOR, "kind = 1"));
        List<Long> others =
                List.of(
                        client.subscribe(TOPIC, "durable"),
                        client.open(vendor(JmsAddress.topic("VirtualTopic.*"))),
                        client.open(vendor(JmsAddress.queue("Consumer.A.VirtualTopic.T"))));
        node.crash();
        assertEquals(List.of(), other.consume(remote));
        assertEquals(2L, client.attribute(TOPIC, "scheduled"));
        assertEquals(
                4,
                client.manage(JmsCommand.LIST_SUBSCRIPTIONS, fields(DESTINATION, TOPIC))
                        .get(ITEMS)
                        .size());

        node.advanceTime(DELAY_MS);

        assertEquals(List.of("a", "b"), other.consume(remote));
        assertEquals(List.of(), client.consume(local));
        assertEquals(List.of("b"), client.consume(selective));
        others.forEach(each -> assertEquals(List.of("a", "b"), client.consume(each)));
        assertEquals(5, client.figures(TOPIC).enqueued());
        node.assertEmpty();
    }

    @Test
    void aDeliveryDelayChoosesTheSubscriptionsAtOnce() {
        client.send(scheduled("a").with(JmsField.ROUTE_WHEN_DUE, null));
        long late = client.open(TOPIC);
        node.advanceTime(DELAY_MS);
        assertEquals(List.of(), client.consume(late));
    }

    @Test
    void level6ChoosesTheSubscriptionsAtOnce() {
        node.setFeatureLevel(FeatureLevel.BASE);
        node.crash();
        client.send(scheduled("a"));
        assertEquals(0L, client.attribute(TOPIC, "depth"));
    }

    @Test
    void aTransactionMayCommitAfterTheDueTime() {
        client.call(JmsOperation.SEND, messages(scheduled("kept")).with(JmsField.TRANSACTION, 1L));
        client.call(
                JmsOperation.SEND, messages(scheduled("undone")).with(JmsField.TRANSACTION, 2L));
        long consumer = client.open(TOPIC);
        node.advanceTime(DELAY_MS);
        node.crash();

        client.call(JmsOperation.ROLLBACK, fields(JmsField.TRANSACTION, 2L));
        client.call(JmsOperation.COMMIT, fields(JmsField.TRANSACTION, 1L).with(JmsField.COUNT, 1));
        node.advanceTime(1_000);

        assertEquals(List.of("kept"), client.consume(consumer));
        node.assertEmpty();
    }

    @Test
    void aFullScheduleOrSubscriptionRefusesSendsButNoDueMessage() {
        client.configure(TOPIC, "messagesMax", 2L);
        client.send(scheduled("a"), scheduled("b"));
        assertFails(JmsError.FULL, () -> client.send(scheduled("c")));
        long consumer = client.subscribe(TOPIC, "slow");
        client.send(message(TOPIC, "1"), message(TOPIC, "2"));
        node.advanceTime(DELAY_MS + 1_000);

        assertFails(JmsError.FULL, () -> client.send(scheduled("d")));
        assertEquals(List.of("1", "2", "a", "b"), client.consume(consumer));
    }

    @Test
    void aTopicIsIdleOnlyAfterItsLastScheduledMessage() {
        client.putPolicy(">", Map.of("autoDeleteMs", 2_000L));
        client.send(scheduled("a"));
        node.advanceTime(DELAY_MS - 1_000);
        assertEquals(List.of(TOPIC.name()), client.destinations());
        node.advanceTime(DELAY_MS);
        assertEquals(List.of(), client.destinations());
        node.assertEmpty();
    }

    @Test
    void scheduledMessagesArePurgedAndUndeletedWithTheirTopic() {
        client.send(scheduled("purged"));
        assertEquals(1, client.transfer(JmsCommand.PURGE, fields(DESTINATION, TOPIC)));
        client.send(scheduled("deleted"));
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, TOPIC));
        client.send(scheduled("new"));
        long consumer = client.open(TOPIC);
        node.advanceTime(DELAY_MS + 1_000);
        assertEquals(List.of("new"), client.consume(consumer));

        Object id =
                client.manage(JmsCommand.LIST_DELETED, new JmsFields())
                        .get(ITEMS)
                        .getFirst()
                        .get(PROPERTIES)
                        .get("id");
        client.manage(JmsCommand.UNDELETE, fields(PROPERTIES, Map.of("id", id)));
        node.advanceTime(1_000);

        assertEquals(List.of("deleted"), client.consume(consumer));
        node.assertEmpty();
    }

    @Test
    void manyMessagesForManySubscriptionsKeepTheirOrder() {
        long dueMs = node.clock.wallMs() + DELAY_MS;
        client.send(
                Requests.numbers(0, 1_100).stream()
                        .map(body -> scheduled(body).with(JmsField.DELIVERY_TIME, dueMs))
                        .toArray(JmsFields[]::new));
        long consumer = client.openMany(TOPIC, 5);
        node.advanceTime(DELAY_MS + 1_000);
        assertEquals(Requests.numbers(0, 1_100), client.consume(consumer));
    }

    /** Never rewrite the fixture; add one with {@code -Djms.fixture=FILE}. */
    @Test
    void theScheduleOfLevel7Opens() throws IOException {
        client.send(scheduled("stored"));
        if (System.getProperty("jms.fixture") != null) {
            Files.write(Path.of(System.getProperty("jms.fixture")), node.encodedLog());
        }
        JmsNode opened = JmsNode.withReliableDisk(2);
        opened.load(LogFixtures.read("schedule-7.base64"));
        ModelClient reader = opened.connect();
        long consumer = reader.open(TOPIC);

        opened.advanceTime(2 * DELAY_MS);

        assertEquals(List.of("stored"), reader.consume(consumer));
    }

    private JmsFields scheduled(String body) {
        return message(TOPIC, body)
                .with(JmsField.DELIVERY_TIME, node.clock.wallMs() + DELAY_MS)
                .with(JmsField.ROUTE_WHEN_DUE, true);
    }
}
