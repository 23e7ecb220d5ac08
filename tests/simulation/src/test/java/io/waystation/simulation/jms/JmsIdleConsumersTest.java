package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.*;
import static io.waystation.wire.jms.JmsField.*;
import static io.waystation.wire.jms.JmsOperation.*;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Counts the consumers that dispatch considers, which must not grow with the idle ones. */
final class JmsIdleConsumersTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("Q");
    private static final int IDLE = 500;
    private static final int MESSAGES = 40;
    private static final int CHECKS_PER_MESSAGE_MAX = 10;

    /** More messages than a cursor's window holds. */
    private static final int LONG_GROUP = 3_000;

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient busy = node.connect();
    private final ModelClient idle = node.connect();

    @Test
    void aGroupsMessageGoesStraightToItsConsumer() {
        listen(busy, 20, _ -> fields(DESTINATION, QUEUE));
        listen(idle, IDLE, _ -> fields(DESTINATION, QUEUE));

        assertFewChecks(i -> inGroup("g" + i % 20));
        assertEquals(MESSAGES, busy.received.size());
    }

    @Test
    void aBacklogOfABusyGroupDoesNotWakeTheOthers() {
        holdGroup(100);
        listen(idle, IDLE, _ -> fields(DESTINATION, QUEUE));

        assertFewChecks(_ -> message(QUEUE, "free"));
        assertServedInTurn();
    }

    @Test
    void idleConsumersPassALongGroupWithOneScan() {
        StoreReads reads = new StoreReads(node);
        reads.crashAndCountReads();
        holdGroup(LONG_GROUP);
        reads.rowsScanned = 0;
        listen(idle, IDLE, _ -> fields(DESTINATION, QUEUE));

        assertFewChecks(_ -> message(QUEUE, "free"));
        assertServedInTurn();
        assertTrue(reads.rowsScanned < LONG_GROUP, reads.rowsScanned + " rows");
    }

    @Test
    void aConsumerKeepsItsGroupWhenAnotherLeavesItOutOfTheirBypass() {
        holdGroup(LONG_GROUP);
        long owner = idle.open(QUEUE);
        sendGroup("b", LONG_GROUP);
        assertEquals(1, idle.receive(owner, 1).size());
        busy.send(inGroup("c"));

        assertEquals(List.of("c"), idle.consume(idle.open(QUEUE)));
        assertEquals(LONG_GROUP - 1, idle.consume(owner).size());
    }

    @Test
    void standbyConsumersAreNotConsidered() {
        long exclusive = busy.open(vendor(QUEUE).with(EXCLUSIVE, true));
        listen(idle, IDLE, i -> vendor(QUEUE).with(EXCLUSIVE, i % 2 == 0));
        busy.listen(exclusive);

        assertFewChecks(_ -> message(QUEUE, "order"));
        assertEquals(0, idle.socketChecks);
    }

    @Test
    void consumersWhoseSelectorsDoNotMatchAreNotConsidered() {
        listen(
                idle,
                IDLE,
                i -> selecting(i % 2 == 0 ? "region = 'EU'" : "JMSCorrelationID = 'c" + i + "'"));
        listen(busy, 1, _ -> selecting("JMSCorrelationID = 'mine'"));

        assertFewChecks(_ -> message(QUEUE, "reply").with(CORRELATION_ID, "mine"));
        assertEquals(0, idle.socketChecks);
    }

    @Test
    void aMessageThatAwaitsItsRedeliveryDoesNotWakeTheOthers() {
        busy.configure(QUEUE, "redeliveryDelayMs", 600_000L);
        busy.send(inGroup("failed"));
        busy.call(ROLLBACK, fields(DELIVERY_IDS, ids(busy.receive(busy.open(QUEUE), 1))));
        listen(idle, IDLE, _ -> fields(DESTINATION, QUEUE));

        assertFewChecks(_ -> message(QUEUE, "free"));
        assertServedInTurn();
    }

    @Test
    void consumersWithAFullSocketAreNotConsideredForEachMessage() {
        listen(idle, IDLE, _ -> fields(DESTINATION, QUEUE));
        listen(busy, 1, _ -> fields(DESTINATION, QUEUE));
        idle.fullUntilNs = Long.MAX_VALUE / 2;
        idle.socketChecks = 0;

        sendOneByOne(_ -> message(QUEUE, "order"));

        // Maintenance checks them again, which depends on time and not on the messages.
        assertTrue(idle.socketChecks < IDLE * MESSAGES / 2, idle.socketChecks + " checks");
    }

    private void assertFewChecks(IntFunction<JmsFields> message) {
        busy.socketChecks = 0;
        idle.socketChecks = 0;
        sendOneByOne(message);
        int checks = busy.socketChecks + idle.socketChecks;
        assertTrue(checks <= MESSAGES * CHECKS_PER_MESSAGE_MAX, checks + " checks");
    }

    private void assertServedInTurn() {
        assertEquals(
                MESSAGES,
                idle.received.stream().map(each -> each.get(CONSUMER)).distinct().count());
    }

    private void sendOneByOne(IntFunction<JmsFields> message) {
        busy.received.clear();
        for (int i = 0; i < MESSAGES; i++) {
            int sent = i + 1;
            busy.send(message.apply(i));
            node.await(() -> busy.received.size() + idle.received.size() == sent);
        }
    }

    /** Leaves a backlog of a group whose consumer holds its first message and has no credit. */
    private void holdGroup(int size) {
        sendGroup("held", size);
        assertEquals(1, busy.receive(busy.open(QUEUE), 1).size());
    }

    private void sendGroup(String group, int size) {
        busy.send(IntStream.range(0, size).mapToObj(_ -> inGroup(group)).toArray(JmsFields[]::new));
    }

    private static void listen(ModelClient client, int count, IntFunction<JmsFields> request) {
        IntStream.range(0, count).forEach(i -> client.listen(client.open(request.apply(i))));
    }

    private static JmsFields selecting(String selector) {
        return fields(DESTINATION, QUEUE).with(SELECTOR, selector);
    }

    private static JmsFields inGroup(String group) {
        return message(QUEUE, group).with(PROPERTIES, Map.of("JMSXGroupID", group));
    }
}
