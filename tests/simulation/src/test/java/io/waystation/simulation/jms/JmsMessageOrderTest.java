package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.EXPIRATION;
import static io.waystation.wire.jms.JmsField.NON_PERSISTENT;
import static io.waystation.wire.jms.JmsField.PRIORITY;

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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests the policies of feature level 7, with which a destination behaves as in ActiveMQ. Never
 * rewrite the fixture; add one with {@code -Djms.orderFixture=FILE}.
 */
final class JmsMessageOrderTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("A");
    private static final JmsAddress TOPIC = JmsAddress.topic("A");
    private static final Map<String, Object> ARRIVAL = Map.of("messageOrder", "arrival");
    private static final List<String> AS_SENT = List.of("create", "update", "cancel");
    private static final List<String> BY_PRIORITY = List.of("cancel", "update", "create");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @Test
    void aQueueKeepsTheOrderOfArrivalAndItsMessagesTheirPriority() {
        client.putPolicy(">", ARRIVAL);
        sendRisingPriorities(client, QUEUE);
        node.crash();
        long consumer = client.open(QUEUE);
        List<JmsFields> first = client.receive(consumer, 3);
        assertEquals(
                List.of(1, 4, 9),
                first.stream()
                        .map(each -> JmsFields.decode(each.get(JmsField.MESSAGE)).get(PRIORITY))
                        .toList());
        client.call(JmsOperation.ROLLBACK, fields(DELIVERY_IDS, ids(first)));
        assertEquals(AS_SENT, client.consume(consumer));
        node.assertEmpty();
    }

    @Test
    void aPrefixSelectsOneKindAndPrecedesTheSamePatternWithoutIt() {
        client.putPolicy("A", ARRIVAL);
        client.putPolicy("queue://A", Map.of("messageOrder", "priority"));
        client.putPolicy("topic://>", Map.of("messageOrder", "priority"));
        long subscriber = client.subscribe(TOPIC, "s");
        sendRisingPriorities(client, QUEUE);
        sendRisingPriorities(client, TOPIC);
        assertEquals(BY_PRIORITY, client.consume(client.open(QUEUE)));
        assertEquals(AS_SENT, client.consume(subscriber));
    }

    @Test
    void aRetriedMessageRegainsItsPriority() {
        client.putPolicy("OLD", ARRIVAL);
        client.putPolicy("A", Map.of("expiryQueue", "OLD"));
        client.send(
                message(QUEUE, "low").with(PRIORITY, 1).with(EXPIRATION, 1L),
                message(QUEUE, "high").with(PRIORITY, 9).with(EXPIRATION, 1L));
        node.advanceTime(5_000);
        client.send(message(QUEUE, "normal"));
        client.transfer(JmsCommand.RETRY, fields(DESTINATION, JmsAddress.queue("OLD")));
        assertEquals(List.of("high", "normal", "low"), client.consume(client.open(QUEUE)));
        node.assertEmpty();
    }

    @Test
    void anUnfinalizedClusterRefusesThePolicies() {
        node.setFeatureLevel(FeatureLevel.BASE);
        node.crash();
        assertFails(JmsError.INVALID_REQUEST, () -> client.putPolicy("A", ARRIVAL));
        assertFails(
                JmsError.INVALID_REQUEST,
                () -> client.putPolicy("A", Map.of("expiredNonPersistent", "keep")));
        assertFails(
                JmsError.INVALID_REQUEST,
                () -> client.putPolicy("topic://A", Map.of("messagesMax", 1L)));
        client.putPolicy("A", Map.of("messagesMax", 1L));
    }

    @Test
    void opensLevel7() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("policies-7.base64")) {
            verify(new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList());
        }
    }

    @Test
    void opensTheCurrentFormat() throws IOException {
        client.putPolicy(
                "queue://>",
                Map.of(
                        "messageOrder",
                        "arrival",
                        "expiryQueue",
                        "OLD",
                        "expiredNonPersistent",
                        "discard"));
        client.send(message(QUEUE, "first").with(PRIORITY, 0));
        if (System.getProperty("jms.orderFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.orderFixture")), node.encodedLog());
        }
        verify(node.encodedLog());
    }

    private static void verify(List<String> records) {
        JmsNode opened = JmsNode.withReliableDisk(2);
        opened.load(records);
        opened.advanceTime(20_000);
        ModelClient user = opened.connect();
        sendRisingPriorities(user, QUEUE);
        user.send(
                message(QUEUE, "transient").with(EXPIRATION, 1L).with(NON_PERSISTENT, true),
                message(QUEUE, "persistent").with(EXPIRATION, 1L));
        opened.advanceTime(5_000);
        assertEquals(
                List.of("first", "create", "update", "cancel"), user.consume(user.open(QUEUE)));
        assertEquals(List.of("persistent"), user.consume(user.open(JmsAddress.queue("OLD"))));
        opened.assertEmpty();
    }

    private static void sendRisingPriorities(ModelClient sender, JmsAddress destination) {
        sender.send(
                message(destination, "create").with(PRIORITY, 1),
                message(destination, "update").with(PRIORITY, 4),
                message(destination, "cancel").with(PRIORITY, 9));
    }
}
