package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.numbered;
import static io.waystation.simulation.jms.Requests.numbers;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsAddress.topic;
import static io.waystation.wire.jms.JmsField.BLOCKED_MS;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.DISCONNECT;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.XA_COMMIT;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_PREPARE;
import static io.waystation.wire.jms.JmsOperation.XA_ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.session.TailMessages;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** Tests transactions with more copies for subscriptions than one log entry holds. */
final class JmsFanOutTest {
    private static final JmsAddress TOPIC = topic("PRICES");
    private static final byte[] BRANCH = {0, 0, 0, 1, 1, 7, 8};

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();
    private final long subscriber = client.openMany(TOPIC, 600);

    @Test
    void commitsOnceAndInOrderAcrossAFailover() {
        client.call(COMMIT, numbered(TOPIC, 0, 100));
        client.call(SEND, numbered(TOPIC, 100, 101));
        node.await(() -> node.hasRows(Table.RUN));
        node.crash();
        client.call(SEND, numbered(TOPIC, 101, 102));
        assertTrue(node.hasRows(Table.FAN_OUT));

        assertEquals(numbers(0, 102), client.consume(subscriber));
        assertEquals(102L * 600, client.attribute(TOPIC, "enqueued"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("full")
    @Tag("simulation")
    void aPreparedBranchEndsAcrossFailovers(boolean commits) {
        client.call(XA_START, fields(XID, BRANCH));
        client.call(SEND, numbered(TOPIC, 0, 90).with(TRANSACTION, 1L));
        client.call(
                XA_END,
                numbered(TOPIC, 90, 100).with(TRANSACTION, 1L).with(COUNT, 90).with(XID, BRANCH));
        client.call(XA_PREPARE, fields(XID, BRANCH));
        node.crash();
        assertEquals(List.of(), client.consume(subscriber));
        client.call(commits ? XA_COMMIT : XA_ROLLBACK, fields(XID, BRANCH));
        assertEquals(commits ? 100 : 0, sendsInAQuarantinedLog());
        node.crash();
        client.close(1);

        assertEquals(numbers(0, commits ? 100 : 0), client.consume(subscriber));
        assertEquals(commits ? 100L * 598 : 0, client.attribute(TOPIC, "depth"));
        assertEquals(commits ? 100 : 0, sendsInAQuarantinedLog());
        client.call(DISCONNECT, new JmsFields());
        node.assertEmpty();
    }

    @Test
    void aTopicReportsTheMessagesThatItsDepthDoesNotCountYet() {
        client.call(COMMIT, numbered(TOPIC, 0, 100));
        assertEquals(true, client.attribute(TOPIC, "awaitsMessages"));

        node.await(() -> !node.hasRows(Table.FAN_OUT));
        assertEquals(false, client.attribute(TOPIC, "awaitsMessages"));
    }

    @Test
    void onlyTheNextLargeTransactionWaits() {
        client.call(COMMIT, numbered(TOPIC, 0, 100));
        assertFails(
                JmsError.BLOCKED,
                () -> client.call(COMMIT, numbered(TOPIC, 0, 100).with(BLOCKED_MS, 0L)));
        client.call(SEND, numbered(TOPIC, 0, 1).with(BLOCKED_MS, 0L));
        client.send(message(queue("OTHER"), "a"));

        assertEquals(List.of("a"), client.consume(client.open(queue("OTHER"))));
        assertTrue(node.hasRows(Table.FAN_OUT));
    }

    @Test
    void aTransactionBeyondTheLimitLeavesNothing() {
        assertFails(JmsError.ROLLED_BACK, () -> client.call(COMMIT, numbered(TOPIC, 0, 1_667)));

        node.assertEmpty();
    }

    private int sendsInAQuarantinedLog() {
        TailMessages tail = new TailMessages(_ -> null);
        return node.committed.records().stream().mapToInt(record -> tail.next(record).size()).sum();
    }
}
