package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.*;
import static io.waystation.wire.jms.JmsField.*;
import static io.waystation.wire.jms.JmsOperation.*;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests when message groups move between consumers, and that they do not block each other. */
final class JmsMessageGroupTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("GROUPED");

    /** More messages than a cursor's window holds. */
    private static final int LONG_GROUP = 3_000;

    private final JmsNode node = new JmsNode(12);
    private final ModelClient client = node.connect();
    private final long first = client.open(QUEUE);
    private final long second = client.open(QUEUE);

    @Test
    void longGroupsOfBusyConsumersDoNotBlockTheGroupsBehindThem() {
        send(group("a", LONG_GROUP));
        send(group("b", LONG_GROUP));
        send(List.of("c0", "c1"));
        long third = client.open(QUEUE);

        long[] heldA = ids(client.receive(first, 1));
        List<JmsFields> heldB = client.receive(second, 1);
        assertEquals(List.of("b0"), bodies(heldB));
        assertEquals(List.of("c0", "c1"), client.consume(third));
        send(List.of("a" + LONG_GROUP, "c2"));
        assertEquals(List.of("c2"), client.consume(third));

        // The third consumer has passed group b, and must return to its first message.
        client.call(CLOSE_CONSUMER, fields(CONSUMER, second));
        send(List.of("b" + LONG_GROUP));
        assertEquals(group("b", LONG_GROUP + 1), client.consume(third));
        client.call(ROLLBACK, fields(DELIVERY_IDS, heldA));
        assertEquals(group("a", LONG_GROUP + 1), client.consume(first));
        node.assertEmpty();
    }

    @Test
    void aLongGroupThatWaitsForItsRedeliveryDoesNotBlockOthers() {
        client.configure(QUEUE, "redeliveryDelayMs", 10_000L);
        send(group("a", LONG_GROUP));
        send(List.of("b0"));
        client.call(ROLLBACK, fields(DELIVERY_IDS, ids(client.receive(first, 1))));

        assertEquals(List.of("b0"), client.consume(first));
        node.advanceTime(11_000);
        assertEquals(group("a", LONG_GROUP), client.consume(first));
    }

    @Test
    void aGroupLeavesAClosedConsumerWhoseMessageStaysUnacknowledged() {
        send(group("a", 3));
        long[] held = closeFirstHoldingOne();
        assertEquals(List.of(), client.consume(second), "a rollback may follow at once");

        node.advanceTime(1_000);
        List<JmsFields> next = client.receive(second, 1);
        assertEquals(List.of("a1"), bodies(next));
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, held));
        assertEquals(List.of(), client.consume(client.open(QUEUE)), "bound to its new consumer");
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(next)));
        assertEquals(List.of("a2"), client.consume(second));
        node.assertEmpty();
    }

    @Test
    void aFailoverKeepsTheGracePeriodUntilTheClientIsBack() {
        send(group("a", 2));
        ModelClient other = node.connect();
        long consumer = other.open(QUEUE);
        closeFirstHoldingOne();
        client.disconnectFor(5_000);
        node.crash();

        node.advanceTime(4_000);
        assertEquals(List.of(), other.consume(consumer));
        node.advanceTime(2_500);
        assertEquals(List.of("a1"), other.consume(consumer));
    }

    @Test
    void anXaBranchKeepsTheOrderAfterItsConsumerIsClosed() {
        send(group("a", 2));
        JmsFields branch = fields(XID, new byte[] {0, 0, 0, 1, 1, 7, 8});
        branch.with(DELIVERY_IDS, closeFirstHoldingOne());
        Stream.of(XA_START, XA_END, XA_PREPARE).forEach(step -> client.call(step, branch));

        node.advanceTime(3_000);
        assertEquals(List.of(), client.consume(second));
        client.call(XA_ROLLBACK, branch);
        assertEquals(List.of("a0", "a1"), client.consume(second));
    }

    @Test
    void aGroupThatWasOnlyPrefetchedCanMove() {
        send(List.of("a0", "b0", "a1"));
        long[] held = ids(client.receive(first, 3));
        client.call(ACKNOWLEDGE, fields(DELIVERY_IDS, new long[] {held[0]}));
        client.call(RECALL, fields(CONSUMER, first).with(LAST_DELIVERY, held[0]));

        assertEquals(List.of("b0"), client.consume(second));
        assertEquals(List.of("a1"), client.consume(first));
    }

    private long[] closeFirstHoldingOne() {
        long[] held = ids(client.receive(first, 1));
        client.call(CLOSE_CONSUMER, fields(CONSUMER, first).with(LAST_DELIVERY, held[0]));
        return held;
    }

    private static List<String> group(String name, int size) {
        return IntStream.range(0, size).mapToObj(i -> name + i).toList();
    }

    /** Sends messages whose group is the first letter of their body. */
    private void send(List<String> bodies) {
        client.send(
                bodies.stream()
                        .map(body ->
                                message(QUEUE, body)
                                        .with(
                                                PROPERTIES,
                                                Map.of("JMSXGroupID", body.substring(0, 1))))
                        .toArray(JmsFields[]::new));
    }
}
