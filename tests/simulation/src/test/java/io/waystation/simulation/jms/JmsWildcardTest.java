package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsAddress.topic;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DURABLE;
import static io.waystation.wire.jms.JmsField.EXCLUSIVE;
import static io.waystation.wire.jms.JmsField.LAST_DELIVERY;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.SELECTOR;
import static io.waystation.wire.jms.JmsField.SHARED;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.CLOSE_CONSUMER;
import static io.waystation.wire.jms.JmsOperation.RECALL;
import static io.waystation.wire.jms.JmsOperation.UNSUBSCRIBE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Wildcard and composite consumers, and virtual topics. */
final class JmsWildcardTest {
    private static final JmsAddress VIRTUAL = topic("VirtualTopic.X");
    private static final JmsAddress SUBSCRIBER = queue("Consumer.A.VirtualTopic.X");

    private final JmsNode node = new JmsNode(1);
    private final ModelClient client = node.connect("fixture", Caller.UNRESTRICTED);

    private void publish(String... topics) {
        Stream.of(topics).forEach(name -> client.send(message(topic(name), name)));
    }

    private static JmsFields durable(JmsFields request) {
        return request.with(NAME, "s").with(DURABLE, true).with(SHARED, true);
    }

    @Test
    void subscriptionsMatchTopicsThatAreCreatedLater() {
        long one = client.open(vendor(topic("T.*")));
        long all = client.open(vendor(topic("T.>")));
        long overlapping = client.open(vendor(topic("T.A,*.A,U")));
        long literal = client.open(topic("T.*"));
        node.crash();
        publish("T", "T.A", "T.A.B", "TT.A", "U", "T.*", "T.A,*.A,U");
        client.send(message(queue("T.A"), "queue"));
        assertEquals(List.of("T.A", "T.*"), client.consume(one));
        assertEquals(List.of("T", "T.A", "T.A.B", "T.*", "T.A,*.A,U"), client.consume(all));
        assertEquals(List.of("T.A", "TT.A", "U"), client.consume(overlapping));
        assertEquals(List.of("T.*"), client.consume(literal));
    }

    @Test
    void aDurableSubscriptionCollectsUntilItIsDeleted() {
        client.call(CLOSE_CONSUMER, fields(CONSUMER, client.open(durable(vendor(topic("T.>"))))));
        publish("T.A");
        node.crash();
        publish("T.B");
        // A client without the option must not replace the subscription and delete its messages.
        assertFails(
                JmsError.ILLEGAL_STATE,
                () -> client.open(durable(fields(DESTINATION, topic("T.>")))));
        long consumer = client.open(durable(vendor(topic("T.>"))));
        assertEquals(List.of("T.A", "T.B"), client.consume(consumer));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, consumer));
        client.call(UNSUBSCRIBE, fields(NAME, "s"));
        publish("T.C");
        node.assertEmpty();
        assertFalse(node.hasRows(Table.SOURCES));
    }

    @Test
    void aConsumerOfSeveralQueuesServesThemInTurnWithOneCredit() {
        for (String body : List.of("1", "2", "3")) {
            client.send(message(queue("Q.A"), "a" + body), message(queue("B"), "b" + body));
        }
        client.send(message(queue("R.A"), "other"));
        long consumer = client.open(vendor(queue("Q.*,B,Q.A")));
        List<JmsFields> held = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            held.addAll(client.receive(consumer, 1));
        }
        assertEquals(List.of("a1", "b1", "a2", "b2"), bodies(held));
        assertEquals(consumer, held.getFirst().get(CONSUMER));
        node.crash();
        client.call(
                RECALL,
                fields(CONSUMER, consumer).with(LAST_DELIVERY, held.get(1).get(DELIVERY_ID)));
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(held.subList(0, 2))));
        assertEquals(
                List.of("a2", "a3", "b2", "b3"),
                client.consume(consumer).stream().sorted().toList());
        client.call(CLOSE_CONSUMER, fields(CONSUMER, consumer));
        assertEquals(0L, client.attribute(queue("Q.A"), "consumers"));
        assertFalse(node.hasRows(Table.QUEUE_SET) || node.hasRows(Table.CONSUMER));
    }

    @Test
    void aWaitingConsumerGetsTheMessagesOfANewQueue() {
        long consumer = client.open(vendor(queue("Q.>")));
        node.crash();
        client.listen(consumer);
        node.connect().send(message(queue("Q.A.B"), "new"));
        node.await(() -> !client.received.isEmpty());
        client.disconnectFor(1_000_000);
        node.advanceTime(JmsProtocol.RECONNECT_GRACE_MS + 1_000);
        assertFalse(node.hasRows(Table.QUEUE_SET));
        ModelClient next = node.connect();
        assertEquals(List.of("new"), next.consume(next.open(queue("Q.A.B"))));
    }

    @Test
    void aConsumerWithTooManyQueuesIsTold() {
        long consumer = client.open(vendor(queue("Q.*")));
        client.send(
                IntStream.rangeClosed(0, 1_000)
                        .mapToObj(i -> message(queue("Q." + i), ""))
                        .toArray(JmsFields[]::new));
        assertFails(JmsError.LIMIT_EXCEEDED, () -> client.receive(consumer, 1));
        assertFails(JmsError.LIMIT_EXCEEDED, () -> client.open(vendor(queue("Q.*"))));
        assertFails(
                JmsError.LIMIT_EXCEEDED, () -> client.open(vendor(topic("T.".repeat(20) + "*"))));
    }

    @Test
    void aVirtualTopicFillsItsQueuesUntilTheyAreDeleted() {
        long literal = client.open(queue("Consumer.L.VirtualTopic.X"));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, client.open(vendor(SUBSCRIBER))));
        long wildcard = client.open(vendor(queue("Consumer.B.VirtualTopic.>")));
        long plain = client.open(VIRTUAL);
        node.crash();
        publish("VirtualTopic.X", "VirtualTopic.Y");
        assertEquals(List.of("VirtualTopic.X", "VirtualTopic.Y"), client.consume(wildcard));
        assertEquals(List.of("VirtualTopic.X"), client.consume(plain));
        assertEquals(List.of(), client.consume(literal));
        long withoutOption = client.open(SUBSCRIBER);
        assertEquals(List.of("VirtualTopic.X"), client.consume(withoutOption));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, withoutOption));
        client.manage(JmsCommand.DELETE_DESTINATION, fields(DESTINATION, SUBSCRIBER));
        publish("VirtualTopic.X");
        assertEquals(List.of(), client.consume(client.open(SUBSCRIBER)));
    }

    @Test
    void aFullVirtualQueueRefusesTheWholeSend() {
        long plain = client.open(VIRTUAL);
        client.open(vendor(SUBSCRIBER));
        client.configure(SUBSCRIBER, "messagesMax", 1L);
        publish("VirtualTopic.X");
        assertFails(JmsError.FULL, () -> publish("VirtualTopic.X"));
        assertEquals(1, client.consume(plain).size());
    }

    /**
     * Never rewrite the fixture after a release. {@code -Djms.vendorFixture=FILE} writes a new one.
     */
    @Test
    void opensTheRowsOfFeatureLevel3() throws IOException {
        long subscriber = client.open(durable(vendor(topic("T.*,U"))));
        long set =
                client.open(
                        vendor(queue("Q.>,Consumer.A.VirtualTopic.X")).with(SELECTOR, "n IS NULL"));
        long first = client.open(vendor(queue("E")).with(EXCLUSIVE, true));
        long second = client.open(vendor(queue("E")).with(EXCLUSIVE, true));
        node.advanceTime(500);
        if (System.getProperty("jms.vendorFixture") != null) {
            Files.write(
                    Path.of(System.getProperty("jms.vendorFixture")), LogFixtures.recordsOf(node));
        }
        JmsNode restored = LogFixtures.restore(LogFixtures.read("vendor-syntax-3.base64"));
        ModelClient resumed = restored.connect("fixture", Caller.UNRESTRICTED);
        resumed.sequence = client.sequence;
        resumed.send(
                message(topic("T.A"), "t"),
                message(topic("U"), "u"),
                message(VIRTUAL, "v"),
                message(queue("Q.A"), "q"),
                message(queue("E"), "e"));
        assertEquals(List.of("t", "u"), resumed.consume(subscriber));
        assertEquals(List.of("v", "q"), resumed.consume(set));
        assertEquals(List.of(), resumed.consume(second));
        assertEquals(List.of("e"), resumed.consume(first));
    }
}
