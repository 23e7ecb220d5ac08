package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.vendor;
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
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.jms.store.Table;
import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Tests the deletion and restoration of JMS destinations and subscriptions. Never rewrite the
 * fixture; add one with {@code -Djms.undeleteFixture=FILE}.
 */
final class JmsUndeleteTest {

    private static final JmsAddress QUEUE = JmsAddress.queue("orders");
    private static final JmsAddress TOPIC = JmsAddress.topic("prices.eu");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void aQueueReturnsWithItsSettingsAndDelayedMessages() {
        client.configure(QUEUE, "messagesMax", 7L);
        client.send(
                message(QUEUE, "a"),
                message(QUEUE, "later").with(DELIVERY_TIME, node.clock.wallMs() + 2_000));
        delete(QUEUE);
        node.trim();
        node.advanceTime(3_000);
        node.crash();
        assertEquals(List.of(), list(JmsCommand.LIST_DESTINATIONS));

        undelete();
        node.advanceTime(500);

        assertEquals(7L, client.attribute(QUEUE, "messagesMax"));
        assertEquals(List.of("a", "later"), client.consume(client.open(QUEUE)));
        assertNothingLeft();
    }

    @Test
    void aDeletedQueueStaysInTheStorageList() {
        client.send(message(QUEUE, "a"));
        long bytes = holdings().getFirst().bytes();
        assertTrue(bytes > 0);

        delete(QUEUE);

        assertEquals(
                List.of(new Holding("deleted-jms-queue", "orders", bytes, 0, "", 0, true, false)),
                holdings());
    }

    private List<Holding> holdings() {
        List<StorageStatus> replies = new ArrayList<>();
        node.engine
                .storage()
                .status(
                        QUEUE.name(),
                        10,
                        new Reply<>() {
                            @Override
                            public void done(StorageStatus status) {
                                replies.add(status);
                            }

                            @Override
                            public void refused(Refusal refusal) {
                                throw new AssertionError(refusal);
                            }
                        });
        node.await(() -> !replies.isEmpty());
        return replies.getFirst().holdings();
    }

    @Test
    void aMergePutsTheOldMessagesFirstAndSurvivesACrash() {
        List<String> bodies = IntStream.range(0, 4_501).mapToObj(Integer::toString).toList();
        for (int from = 0; from < 4_500; from += 500) {
            client.send(
                    bodies.subList(from, from + 500).stream()
                            .map(body -> message(QUEUE, body))
                            .toArray(JmsFields[]::new));
        }
        delete(QUEUE);
        client.send(message(QUEUE, bodies.getLast()));
        long consumer = client.open(QUEUE);

        undelete();
        assertTrue(node.hasRows(Table.UNDELETABLE), "the merge is unfinished");
        node.crash();
        node.await(() -> !node.hasRows(Table.UNDELETABLE));

        assertEquals(bodies, client.drain(consumer, QUEUE));
        assertNothingLeft();
    }

    @Test
    void aDeliveryThatWasOpenAtTheDeletionIsNotLost() {
        client.send(message(QUEUE, "held"));
        long consumer = client.open(QUEUE);
        long[] held = ids(client.receive(consumer, 1));
        client.call(
                JmsOperation.CLOSE_CONSUMER,
                fields(JmsField.CONSUMER, consumer).with(JmsField.LAST_DELIVERY, held[0]));
        delete(QUEUE);
        client.send(message(QUEUE, "new"));
        undelete();
        assertEquals(1, list(JmsCommand.LIST_DELETED).size());

        client.call(JmsOperation.ROLLBACK, fields(DELIVERY_IDS, held));
        node.advanceTime(5_000);

        assertEquals(List.of("held", "new"), client.consume(client.open(QUEUE)));
        assertNothingLeft();
    }

    @Test
    void aTopicReturnsWithItsDurableSubscriptions() {
        close(client.open(durable("offline")));
        close(client.open(durable("returning")));
        client.send(message(TOPIC, "old"));
        delete(TOPIC);
        assertEquals(List.of(), list(JmsCommand.LIST_SUBSCRIPTIONS));
        long returning = client.open(durable("returning"));
        client.send(message(TOPIC, "meanwhile"));

        undelete();
        client.send(message(TOPIC, "new"));

        assertEquals(List.of("old", "meanwhile", "new"), client.consume(returning));
        assertEquals(List.of("old", "new"), client.consume(client.open(durable("offline"))));
        assertNothingLeft();
    }

    @Test
    void aWildcardSubscriptionReceivesNothingWhileItIsDeleted() {
        JmsFields wildcard =
                vendor(JmsAddress.topic("prices.*"))
                        .with(NAME, "s")
                        .with(DURABLE, true)
                        .with(SHARED, true);
        close(client.open(JmsFields.decode(wildcard.encode())));
        client.send(message(TOPIC, "old"));
        client.manage(
                JmsCommand.DELETE_SUBSCRIPTION, firstOf(client, JmsCommand.LIST_SUBSCRIPTIONS));
        client.send(message(TOPIC, "missed"));
        node.crash();
        client.send(message(TOPIC, "missed"));

        undelete();
        client.send(message(TOPIC, "new"));

        assertEquals(List.of("old", "new"), client.consume(client.open(wildcard)));
    }

    @Test
    void refusesToMergeSubscriptionsWithDifferentSelectors() {
        close(client.open(durable("s")));
        client.send(message(TOPIC, "old"));
        delete(TOPIC);
        client.open(durable("s").with(SELECTOR, "colour = 'red'"));

        assertFails(JmsError.ILLEGAL_STATE, this::undelete);
        assertEquals(1L, list(JmsCommand.LIST_DELETED).getFirst().get(PROPERTIES).get("messages"));
    }

    @Test
    void aFullDiskMakesTheDeletionFinal() {
        client.send(message(QUEUE, "a"));
        delete(QUEUE);
        node.disk = JmsNode.ALMOST_FULL;
        node.advanceTime(2_000);
        node.trim();
        assertNothingLeft();
    }

    @Test
    void aDeletionIsFinalAfterADay() {
        client.send(message(QUEUE, "a"));
        delete(QUEUE);
        node.expireDeletions();
        assertNothingLeft();
    }

    @Test
    void aDeadLetterIsRetriedIntoTheMergedQueue() throws IOException {
        client.configure(QUEUE, "deliveriesMax", 1L);
        client.send(message(QUEUE, "dead"), message(QUEUE, "old"));
        long consumer = client.open(QUEUE);
        client.call(JmsOperation.ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(consumer, 1))));
        close(consumer);
        delete(QUEUE);
        client.send(message(QUEUE, "new"));
        undelete();
        delete(QUEUE);
        if (System.getProperty("jms.undeleteFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.undeleteFixture")), node.encodedLog());
        }
        undeleteAndRetry(node.encodedLog());
    }

    @Test
    void opensLevel4() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("deleted-4.base64")) {
            undeleteAndRetry(
                    new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList());
        }
    }

    private static void undeleteAndRetry(List<String> log) {
        JmsNode copy = JmsNode.withReliableDisk(2);
        copy.load(log);
        ModelClient operator = copy.connect();
        operator.manage(JmsCommand.UNDELETE, firstOf(operator, JmsCommand.LIST_DELETED));
        assertEquals(
                1,
                operator.transfer(
                        JmsCommand.RETRY,
                        fields(DESTINATION, JmsAddress.queue(JmsProtocol.DEAD_LETTER_QUEUE))));
        assertEquals(List.of("old", "new", "dead"), operator.consume(operator.open(QUEUE)));
    }

    private static JmsFields durable(String name) {
        return fields(DESTINATION, TOPIC).with(NAME, name).with(DURABLE, true).with(SHARED, true);
    }

    /** Returns a request with the id of the first item of a list. */
    private static JmsFields firstOf(ModelClient client, JmsCommand list) {
        return fields(
                PROPERTIES,
                client.manage(list, new JmsFields()).get(ITEMS).getFirst().get(PROPERTIES));
    }

    private List<JmsFields> list(JmsCommand command) {
        return client.manage(command, new JmsFields()).get(ITEMS);
    }

    private void close(long consumer) {
        client.call(JmsOperation.CLOSE_CONSUMER, fields(JmsField.CONSUMER, consumer));
    }

    private void delete(JmsAddress destination) {
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, destination));
    }

    private void undelete() {
        client.manage(JmsCommand.UNDELETE, firstOf(client, JmsCommand.LIST_DELETED));
    }

    private void assertNothingLeft() {
        node.assertEmpty();
        assertFalse(node.hasRows(Table.HOLDER) || node.hasRows(Table.UNDELETABLE));
    }
}
