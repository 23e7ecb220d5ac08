package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DURABLE;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.EXPIRED;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.MESSAGE;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.SHARED;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.CLOSE_CONSUMER;
import static io.waystation.wire.jms.JmsOperation.CREATE_DESTINATION;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests dead-letter queues, expiry queues and the properties of their messages. */
final class JmsDeadLetterTest {
    private static final JmsAddress A = JmsAddress.queue("A");
    private static final JmsAddress B = JmsAddress.queue("B");
    private static final JmsAddress DLQ = JmsAddress.queue("DLQ");

    private final JmsNode node = new JmsNode(2);
    private final ModelClient client = node.connect();

    @Test
    void propertiesSurviveAFailoverAndAFailedDelivery() {
        client.putPolicy(">", Map.of("deliveriesMax", 2L));
        client.send(message(A, "a").with(PROPERTIES, Map.of("own", 1)));
        long beforeMs = node.clock.wallMs();
        fail(A, 2);
        long afterMs = node.clock.wallMs();
        fail(DLQ, 1);
        node.crash();
        Map<String, Object> properties = properties(client.receive(client.open(DLQ), 1));
        long failedAtMs = (Long) properties.remove("JMS_WaystationFailedAt");
        assertTrue(beforeMs <= failedAtMs && failedAtMs <= afterMs);
        assertEquals(
                Map.of(
                        "own", 1,
                        "JMS_WaystationOrigin", "A",
                        "JMS_WaystationOriginKind", "queue",
                        "JMS_WaystationReason", "DELIVERY_LIMIT",
                        "JMS_WaystationDeliveries", 2),
                properties);
    }

    @Test
    void everyOperationSelectsByOrigin() {
        client.putPolicy(">", Map.of("deliveriesMax", 1L));
        long waiting = client.open(from("E"));
        for (String name : List.of("A", "B", "C", "D", "E")) {
            client.send(message(JmsAddress.queue(name), name));
            fail(JmsAddress.queue(name), 1);
        }
        assertEquals(List.of("E"), client.consume(waiting));
        assertEquals(List.of("B"), bodies(client.manage(JmsCommand.BROWSE, from("B")).get(ITEMS)));
        assertEquals(1, client.transfer(JmsCommand.RETRY, from("A")));
        assertEquals(
                1,
                client.transfer(
                        JmsCommand.MOVE, from("C").with(PROPERTIES, Map.of("target", "B"))));
        assertEquals(1, client.transfer(JmsCommand.PURGE, from("D")));
        assertEquals(List.of("B"), client.consume(client.open(DLQ)));
        assertEquals(Map.of(), properties(browse(A)));
        assertEquals(Map.of(), properties(browse(B)));
        assertEquals(List.of("A"), client.consume(client.open(A)));
        assertEquals(List.of("C"), client.consume(client.open(B)));
        node.assertEmpty();
    }

    @Test
    void aTemplateGivesEachOriginItsOwnQueueAndRetryReachesOnlyTheFailedSubscription() {
        client.putPolicy(">", Map.of("deliveriesMax", 1L, "deadLetterQueue", "DLQ.{name}"));
        JmsAddress topic = JmsAddress.topic("T");
        JmsFields durable = fields(DESTINATION, topic).with(DURABLE, true).with(SHARED, true);
        long failing = client.open(durable.with(NAME, "billing"));
        long healthy = client.open(durable.with(NAME, "audit"));
        client.send(message(topic, "t"));
        client.call(ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(failing, 1))));
        JmsAddress own = JmsAddress.queue("DLQ.T");
        assertEquals("billing", properties(browse(own)).get("JMS_WaystationSubscription"));
        assertEquals("topic", properties(browse(own)).get("JMS_WaystationOriginKind"));
        assertEquals(1, client.transfer(JmsCommand.RETRY, fields(DESTINATION, own)));
        assertEquals(List.of("t"), client.consume(failing));
        assertEquals(List.of("t"), client.consume(healthy));
        node.assertEmpty();
    }

    @Test
    void aTemporaryQueueOrAnOverlongNameUsesTheDefaultQueue() {
        client.putPolicy(">", Map.of("deliveriesMax", 1L, "deadLetterQueue", "DLQ.{name}"));
        for (JmsAddress origin :
                List.of(
                        new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "reply"),
                        JmsAddress.queue("x".repeat(255)))) {
            client.call(CREATE_DESTINATION, fields(DESTINATION, origin));
            client.send(message(origin, "m"));
            fail(origin, 1);
        }
        assertEquals(2L, client.attribute(DLQ, "depth"));
    }

    @Test
    void policiesThatPointAtEachOtherDoNotCirculateAMessage() {
        client.putPolicy(">", Map.of("deliveriesMax", 1L, "backoffInitialMs", 0L));
        client.putPolicy("A", Map.of("deadLetterQueue", "B", "expiryQueue", "B"));
        client.putPolicy("B", Map.of("deadLetterQueue", "A", "expiryQueue", "A"));
        client.send(message(A, "poison"));
        fail(A, 1);
        fail(B, 3);
        assertEquals(List.of("poison"), client.consume(client.open(B)));

        client.send(expiring(A, "late"));
        node.advanceTime(5_000);
        fail(B, 1);
        fail(A, 3);
        assertEquals(List.of("late"), client.consume(client.open(A)));
        node.assertEmpty();
    }

    @Test
    void expiredMessagesMoveToTheExpiryQueueUntilItIsFull() {
        client.putPolicy("A", Map.of("expiryQueue", "B"));
        client.configure(B, "messagesMax", 2L);
        client.send(expiring(A, "prefetched"), expiring(A, "waiting"), expiring(A, "too many"));
        List<JmsFields> prefetched = client.receive(client.open(A), 1);
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(prefetched)).with(EXPIRED, true));
        node.advanceTime(5_000);
        assertEquals(3L, client.attribute(A, "expired"));
        assertEquals(List.of("prefetched", "waiting"), bodies(browse(B)));
        assertEquals("EXPIRED", properties(browse(B)).get("JMS_WaystationReason"));
        assertEquals(0, properties(browse(B)).get("JMS_WaystationDeliveries"));
        assertEquals(2, client.transfer(JmsCommand.RETRY, fields(DESTINATION, B)));
        assertEquals(List.of("prefetched", "waiting"), client.consume(client.open(A)));
        node.assertEmpty();
    }

    /**
     * An application that forwards the message would otherwise give it an expiration in the past.
     */
    @Test
    void anExpiredMessageShowsNoExpirationEvenAfterARetry() {
        client.putPolicy("A", Map.of("expiryQueue", "B"));
        client.send(expiring(A, "late"));
        node.advanceTime(5_000);
        assertFalse(JmsFields.decode(browse(B).getFirst().get(MESSAGE)).has(EXPIRATION));
        client.transfer(
                JmsCommand.RETRY, fields(DESTINATION, B).with(SELECTOR, "JMSExpiration = 0"));
        JmsFields retried = client.receive(client.open(A), 1).getFirst();
        assertFalse(JmsFields.decode(retried.get(MESSAGE)).has(EXPIRATION));
    }

    @Test
    void aCrashKeepsTheAlarmOfAMessageThatExpiredAtItsConsumer() {
        node.mayRefuseWrites = false;
        client.putPolicy("A", Map.of("expiryQueue", "B"));
        client.configure(B, "messagesMax", 1L);
        client.send(message(B, "kept"), expiring(A, "discarded"));
        List<JmsFields> prefetched = client.receive(client.open(A), 1);
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(prefetched)).with(EXPIRED, true));
        node.crash();

        assertEquals(1L, client.attribute(A, "expired"));
        assertEquals(List.of("JMS_EXPIRY_QUEUE_FULL B"), node.alarms());
    }

    @Test
    void anAlarmReportsWhatAFullExpiryQueueHasDiscarded() {
        node.mayRefuseWrites = false;
        client.putPolicy("A", Map.of("expiryQueue", "B"));
        client.configure(B, "messagesMax", 1L);
        client.send(expiring(A, "kept"), expiring(JmsAddress.queue("C"), "without a policy"));
        node.advanceTime(5_000);
        assertEquals(List.of(), node.alarms());
        client.send(expiring(A, "discarded"));
        node.advanceTime(5_000);
        assertEquals(List.of("JMS_EXPIRY_QUEUE_FULL B"), node.alarms());
        node.advanceTime(300_000);
        node.crash();
        node.advanceTime(280_000);
        assertEquals(List.of("JMS_EXPIRY_QUEUE_FULL B"), node.alarms());
        node.advanceTime(20_000);
        assertEquals(List.of(), node.alarms());
        node.crash();
        node.advanceTime(1_000);
        assertEquals(List.of(), node.alarms());
    }

    @Test
    void aMessageWithTheLargestPropertiesStaysReadable() {
        client.configure(A, "deliveriesMax", 1L);
        Map<String, Object> own = Map.of("p", "x".repeat(JmsProtocol.HEADER_BYTES_MAX - 40));
        client.send(message(A, "wide").with(PROPERTIES, own));
        fail(A, 1);
        assertEquals(own.keySet(), properties(browse(DLQ)).keySet());
    }

    private void fail(JmsAddress queue, int times) {
        long consumer = client.open(queue);
        for (int i = 0; i < times; i++) {
            List<JmsFields> held = client.receive(consumer, 1);
            assertEquals(1, held.size(), "delivery " + (i + 1) + " from " + queue);
            client.call(ROLLBACK, fields(DELIVERY_IDS, ids(held)));
        }
        client.call(CLOSE_CONSUMER, fields(CONSUMER, consumer));
    }

    private JmsFields expiring(JmsAddress queue, String body) {
        return message(queue, body).with(EXPIRATION, node.clock.wallMs() + 1_000);
    }

    private List<JmsFields> browse(JmsAddress queue) {
        return client.manage(JmsCommand.BROWSE, fields(DESTINATION, queue)).get(ITEMS);
    }

    private static JmsFields from(String origin) {
        return fields(DESTINATION, DLQ)
                .with(
                        SELECTOR,
                        "JMS_WaystationOrigin = '%s' AND JMS_WaystationDeliveries = 1"
                                .formatted(origin));
    }

    private static Map<String, Object> properties(List<JmsFields> items) {
        return JmsFields.decode(items.getFirst().get(MESSAGE)).get(PROPERTIES, Map.of());
    }
}
