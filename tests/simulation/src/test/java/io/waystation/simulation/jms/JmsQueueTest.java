package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.CURSOR;
import static io.waystation.wire.jms.JmsField.DELIVERY_COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DELIVERY_TIME;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.LAST_DELIVERY;
import static io.waystation.wire.jms.JmsField.PRIORITY;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.BROWSE;
import static io.waystation.wire.jms.JmsOperation.CLOSE_CONSUMER;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.CREATE_DESTINATION;
import static io.waystation.wire.jms.JmsOperation.RECALL;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.broker.jms.store.Table;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.spi.WaystationException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class JmsQueueTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS.IN");
    private static final JmsAddress DLQ = JmsAddress.queue("DLQ");

    private final JmsNode node = new JmsNode(1);
    private final ModelClient client = node.connect();

    @Test
    void ordersByPriorityAndSelectsBeyondTheWindow() {
        long all = client.open(QUEUE);
        client.send(
                IntStream.range(0, 6_000)
                        .mapToObj(i ->
                                message(QUEUE, "" + i)
                                        .with(PRIORITY, i % 10)
                                        .with(PROPERTIES, Map.of("n", i)))
                        .toArray(JmsFields[]::new));
        assertEquals(
                List.of("5990"),
                client.consume(client.open(fields(DESTINATION, QUEUE).with(SELECTOR, "n = 5990"))));
        client.receive(all, 10);
        client.call(RECALL, fields(CONSUMER, all));
        List<String> expected =
                IntStream.range(0, 6_000)
                        .filter(i -> i != 5990)
                        .boxed()
                        .sorted(Comparator.comparingInt(i -> -(i % 10)))
                        .map(String::valueOf)
                        .toList();
        List<String> browsed = new ArrayList<>();
        for (Long cursor = 0L; cursor != null; ) {
            JmsFields page =
                    client.call(
                            BROWSE,
                            fields(DESTINATION, QUEUE).with(COUNT, 999).with(CURSOR, cursor));
            browsed.addAll(bodies(page.get(ITEMS)));
            cursor = page.find(CURSOR);
        }
        assertEquals(expected, browsed);
        assertEquals(expected, client.consume(all));
        node.assertEmpty();
    }

    @Test
    void delaysAndExpiresAcrossACrash() {
        long inFiveSeconds = node.clock.wallMs() + 5_000;
        client.send(
                message(QUEUE, "late").with(DELIVERY_TIME, inFiveSeconds),
                message(DLQ, "stale")
                        .with(EXPIRATION, inFiveSeconds)
                        .with(JmsField.NON_PERSISTENT, true));
        node.crash();
        long consumer = client.open(QUEUE);
        assertEquals(List.of(), client.consume(consumer));
        node.advanceTime(6_000);
        assertEquals(List.of("late"), client.consume(consumer));
        assertEquals(1L, client.attribute(DLQ, "expired"));
        node.assertEmpty();
    }

    @Test
    void keepsMessagesThatExpireByAClockJump() {
        long hourMs = 3_600_000;
        client.send(message(QUEUE, "valid").with(EXPIRATION, node.clock.wallMs() + hourMs));
        node.clock.jump(8 * hourMs);
        node.advanceTime(2_000);
        node.clock.jump(-8 * hourMs);
        assertEquals(1, client.transfer(JmsCommand.RETRY, fields(DESTINATION, DLQ)));
        assertEquals(List.of("valid"), client.consume(client.open(QUEUE)));
    }

    @Test
    void deadLettersAfterTenDeliveriesAndRetriesOnRequest() {
        client.putPolicy(">", Map.of("backoffInitialMs", 0L));
        client.send(message(QUEUE, "poison"));
        long consumer = client.open(QUEUE);
        for (int count = 1; count <= 10; count++) {
            List<JmsFields> held = client.receive(consumer, 1);
            assertEquals(count, held.getFirst().get(DELIVERY_COUNT));
            client.call(ROLLBACK, fields(DELIVERY_IDS, ids(held)));
        }
        assertEquals(List.of(), client.consume(consumer));
        assertEquals(1, client.transfer(JmsCommand.RETRY, fields(DESTINATION, DLQ)));
        assertEquals(List.of("poison"), client.consume(consumer));
    }

    @Test
    void waitsForTheRedeliveryDelay() {
        client.configure(QUEUE, "redeliveryDelayMs", 3_000L);
        client.send(message(QUEUE, "a"));
        long consumer = client.open(QUEUE);
        client.call(ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(consumer, 1))));
        assertEquals(List.of(), client.consume(consumer));
        node.advanceTime(3_500);
        assertEquals(List.of("a"), client.consume(consumer));
    }

    @Test
    void movesPurgesAndDeletesLargeBacklogs() {
        client.send(
                IntStream.range(0, 9_000)
                        .mapToObj(i ->
                                message(QUEUE, "")
                                        .with(PRIORITY, i % 3)
                                        .with(EXPIRATION, Long.MAX_VALUE)
                                        .with(DELIVERY_TIME, i % 2 * Long.MAX_VALUE))
                        .toArray(JmsFields[]::new));
        client.call(CREATE_DESTINATION, fields(DESTINATION, DLQ));
        assertEquals(
                3_000,
                client.transfer(
                        JmsCommand.MOVE,
                        fields(DESTINATION, QUEUE)
                                .with(SELECTOR, "JMSPriority = 1")
                                .with(PROPERTIES, Map.of("target", "DLQ"))));
        assertEquals(1_500L, client.attribute(DLQ, "scheduled"));
        assertEquals(3_000, client.transfer(JmsCommand.PREVIEW_PURGE, fields(DESTINATION, DLQ)));
        assertEquals(3_000, client.transfer(JmsCommand.PURGE, fields(DESTINATION, DLQ)));
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, QUEUE));
        node.expireDeletions();
        node.crash();
        node.assertEmpty();
    }

    @Test
    void keepsAGroupOnOneConsumerWhileItHoldsAMessage() {
        client.send(
                Stream.of("a1", "a2", "b1")
                        .map(body ->
                                message(QUEUE, body)
                                        .with(
                                                PROPERTIES,
                                                Map.of("JMSXGroupID", body.substring(0, 1))))
                        .toArray(JmsFields[]::new));
        long first = client.open(QUEUE);
        long second = client.open(QUEUE);
        long[] held = ids(client.receive(first, 1));
        node.crash();
        assertEquals(List.of("b1"), client.consume(second));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, first).with(LAST_DELIVERY, held[0]));
        assertEquals(List.of(), client.consume(second));
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, held));
        assertEquals(List.of("a2"), client.consume(second));
    }

    @Test
    void refusesSendsButNotAcknowledgementsWhenFull() {
        client.configure(QUEUE, "messagesMax", 2L);
        client.call(SEND, messages(message(QUEUE, "staged")).with(TRANSACTION, 1L));
        node.crash();
        assertFails(JmsError.FULL, () -> client.send(message(QUEUE, "x"), message(QUEUE, "y")));
        node.disk = JmsNode.ALMOST_FULL;
        node.advanceTime(2_000);
        assertFails(JmsError.FULL, () -> client.send(message(QUEUE, "z")));
        client.call(COMMIT, fields(TRANSACTION, 1L).with(COUNT, 1));
        assertEquals(List.of("staged"), client.consume(client.open(QUEUE)));
    }

    @Test
    void anOldMessageStaysInPlaceWhileTheSpaceAroundItIsReclaimed() {
        client.send(message(QUEUE, "old"));
        client.send(message(DLQ, "x".repeat(1 << 20)));
        client.consume(client.open(DLQ));

        node.reclaim();
        node.advanceTime(1_000);
        node.crash();

        assertFalse(node.hasRows(Table.RELOCATED));
        assertEquals(List.of("old"), client.consume(client.open(QUEUE)));
        node.assertEmpty();
    }

    @Test
    void skipsADamagedMessageWithAnAlarmAndKeepsIt() {
        client.send(message(QUEUE, "a"));
        node.storeFault =
                real ->
                        JmsNode.replacing(
                                GroupStore.class,
                                real,
                                "finder",
                                () ->
                                        JmsNode.replacing(
                                                MessageFinder.class,
                                                real.finder(),
                                                "entryAt",
                                                () -> {
                                                    throw new WaystationException(
                                                            WaystationException.Category.ERROR,
                                                            "damaged");
                                                }));
        node.crash();
        long consumer = client.open(QUEUE);
        assertEquals(List.of(), client.consume(consumer));
        assertEquals("JMS_MESSAGE_DAMAGED", node.engine.alarms().list().getFirst().kind());
        node.storeFault = real -> real;
        node.crash();
        assertEquals(List.of("a"), client.consume(consumer));
    }
}
