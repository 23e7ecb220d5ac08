package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DELIVERY_TIME;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DURABLE;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.SHARED;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests how an operator purges, browses and retries. Never rewrite the fixture; add one with {@code
 * -Djms.purgeFixture=FILE}.
 */
final class JmsOperatorTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("orders");
    private static final JmsAddress TOPIC = JmsAddress.topic("prices");
    private static final JmsAddress DEAD = JmsAddress.queue(JmsProtocol.DEAD_LETTER_QUEUE);

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void purgedMessagesReturnToTheirPlaces() throws IOException {
        client.send(
                message(QUEUE, "a").with(JmsField.TYPE, "x"),
                message(QUEUE, "b"),
                message(QUEUE, "c").with(JmsField.TYPE, "x"),
                message(QUEUE, "later")
                        .with(JmsField.TYPE, "x")
                        .with(DELIVERY_TIME, node.clock.wallMs() + 2_000));
        assertEquals(3, purge(QUEUE, "JMSType = 'x'"));
        assertEquals(1L, client.attribute(QUEUE, "depth"));
        client.configure(QUEUE, "messagesMax", 7L);
        if (System.getProperty("jms.purgeFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.purgeFixture")), node.encodedLog());
        }
        assertUndone(node.encodedLog());
    }

    @Test
    void opensLevel7() throws IOException {
        assertUndone(LogFixtures.read("purged-7.base64"));
    }

    private static void assertUndone(List<String> log) {
        JmsNode copy = JmsNode.withReliableDisk(2);
        copy.load(log);
        ModelClient operator = copy.connect();
        assertEquals(true, deletions(operator).getFirst().get(PROPERTIES).get("purge"));
        undo(operator);
        copy.advanceTime(20_000);
        assertEquals(7L, operator.attribute(QUEUE, "messagesMax"));
        assertEquals(List.of("a", "b", "c", "later"), operator.consume(operator.open(QUEUE)));
        copy.assertEmpty();
        assertFalse(copy.hasRows(Table.HOLDER) || copy.hasRows(Table.SUCCESSOR));
    }

    @Test
    void eachDurableSubscriptionGetsItsOwnMessagesBack() {
        long first = client.open(durable("first"));
        client.send(message(TOPIC, "a"));
        long second = client.open(durable("second"));
        client.send(message(TOPIC, "b"));
        assertEquals(3, purge(TOPIC, ""));

        undo(client);

        assertEquals(List.of("a", "b"), client.consume(first));
        assertEquals(List.of("b"), client.consume(second));
    }

    @Test
    void anUndoDoesNotBringBackAnUnsubscribedSubscription() {
        long kept = client.open(durable("kept"));
        close(client.open(durable("ended")));
        client.send(message(TOPIC, "a"));
        assertEquals(2, purge(TOPIC, ""));
        client.call(JmsOperation.UNSUBSCRIBE, fields(NAME, "ended"));
        assertEquals(1L, deletions(client).getFirst().get(PROPERTIES).get("messages"));

        undo(client);

        assertEquals(List.of("a"), client.consume(kept));
        assertEquals(1, subscriptions().size());
        node.assertEmpty();
    }

    @Test
    void anUndoWaitsForTheUndeleteOfADeletedSubscription() {
        client.open(durable("kept"));
        close(client.open(durable("deleted")));
        client.send(message(TOPIC, "a"));
        purge(TOPIC, "");
        client.manage(
                JmsCommand.DELETE_SUBSCRIPTION,
                fields(PROPERTIES, subscriptions().getLast().get(PROPERTIES)));
        assertThrows(WireException.class, () -> undo(client));

        client.manage(
                JmsCommand.UNDELETE,
                fields(PROPERTIES, deletions(client).getLast().get(PROPERTIES)));
        undo(client);

        assertEquals(List.of("a"), client.consume(client.open(durable("deleted"))));
    }

    @Test
    void purgesYieldToTheSizeLimit() {
        node.retention = new GroupSetup.Retention(0, 100_000, 100);
        node.crash();
        ModelClient operator = node.connect();
        operator.send(message(QUEUE, "a"));
        purge(QUEUE, "");
        node.advanceTime(2_000);
        assertEquals(1, deletions(operator).size());

        operator.send(message(QUEUE, "x".repeat(95_000)));
        operator.send(message(QUEUE, "last"));
        node.advanceTime(2_000);
        assertEquals(List.of(), deletions(operator));

        assertEquals(2, purge(QUEUE, ""));
        assertEquals(List.of(), deletions(operator));
    }

    @Test
    void aPermanentPurgeAlsoFreesTheEarlierOnes() {
        client.send(message(QUEUE, "a"));
        purge(QUEUE, "");
        assertEquals(1, deletions(client).size());
        client.transfer(JmsCommand.PURGE, fields(DESTINATION, QUEUE));
        node.assertEmpty();
    }

    @Test
    void aPurgeIsFinalBeforeLevel7() {
        node.setFeatureLevel(FeatureLevel.BASE);
        client.send(message(QUEUE, "a"));
        assertEquals(1, purge(QUEUE, ""));
        assertEquals(List.of(), deletions(client));
    }

    @Test
    void browsingMarksHeldAndScheduledMessages() {
        long dueMs = node.clock.wallMs() + 60_000;
        client.send(message(QUEUE, "later").with(DELIVERY_TIME, dueMs), message(QUEUE, "held"));
        client.receive(client.open(QUEUE), 1);
        client.send(message(QUEUE, "waiting"));

        JmsFields page = client.manage(JmsCommand.BROWSE, fields(DESTINATION, QUEUE));
        assertEquals(
                List.of(true, false),
                page.get(ITEMS).stream().map(each -> each.is(JmsField.HELD)).toList());
        page =
                client.manage(
                        JmsCommand.BROWSE,
                        fields(DESTINATION, QUEUE)
                                .with(JmsField.CURSOR, page.get(JmsField.CURSOR))
                                .with(DELIVERY_TIME, page.get(DELIVERY_TIME)));
        assertEquals(
                List.of(dueMs),
                page.get(ITEMS).stream().map(each -> each.get(DELIVERY_TIME)).toList());
        assertFalse(page.has(JmsField.CURSOR));
    }

    @Test
    void aRetryCountsWhatStaysByCause() {
        client.configure(QUEUE, "deliveriesMax", 1L);
        client.send(message(QUEUE, "dead"), message(DEAD, "direct"));
        long consumer = client.open(QUEUE);
        client.call(JmsOperation.ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(consumer, 1))));
        close(consumer);
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, QUEUE));

        // The first step covers the scheduled messages.
        JmsFields step = client.manage(JmsCommand.RETRY, fields(DESTINATION, DEAD));
        step =
                client.manage(
                        JmsCommand.RETRY,
                        fields(DESTINATION, DEAD)
                                .with(JmsField.CONTINUATION, step.get(JmsField.CONTINUATION)));

        assertEquals(Map.of("originDeleted", 1L, "withoutOrigin", 1L), step.get(PROPERTIES));
    }

    private int purge(JmsAddress destination, String selector) {
        return client.transfer(
                JmsCommand.PURGE,
                fields(DESTINATION, destination)
                        .with(SELECTOR, selector)
                        .with(PROPERTIES, Map.of(JmsCommand.UNDOABLE, true)));
    }

    private void close(long consumer) {
        client.call(JmsOperation.CLOSE_CONSUMER, fields(JmsField.CONSUMER, consumer));
    }

    private List<JmsFields> subscriptions() {
        return client.manage(JmsCommand.LIST_SUBSCRIPTIONS, fields(DESTINATION, TOPIC)).get(ITEMS);
    }

    private static JmsFields durable(String name) {
        return fields(DESTINATION, TOPIC).with(NAME, name).with(DURABLE, true).with(SHARED, true);
    }

    private static List<JmsFields> deletions(ModelClient operator) {
        return operator.manage(JmsCommand.LIST_DELETED, new JmsFields()).get(ITEMS);
    }

    private static void undo(ModelClient operator) {
        operator.manage(
                JmsCommand.UNDELETE,
                fields(PROPERTIES, deletions(operator).getFirst().get(PROPERTIES)));
    }
}
