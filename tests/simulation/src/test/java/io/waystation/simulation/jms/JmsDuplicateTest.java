package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.session.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the duplicate window of JMS destinations, and the advice on properties without effect. */
final class JmsDuplicateTest {
    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @BeforeEach
    void setWindow() {
        client.putPolicy("orders.>", Map.of("duplicateWindowMs", 5_000L, "deliveriesMax", 2L));
    }

    @Test
    void aKeyCountsOncePerDestinationUntilTheWindowEnds() {
        client.send(keyed("orders.a", "first", "k"), keyed("orders.a", "same request", "k"));
        node.crash();
        client.send(
                keyed("orders.a", "after a failover", "k"), keyed("orders.b", "elsewhere", "k"));
        node.advanceTime(5_500);
        assertFalse(node.hasRows(Table.SENT_KEY) || node.hasRows(Table.SENT_KEY_EXPIRY));
        client.send(keyed("orders.a", "later", "k"));

        assertEquals(List.of("first", "later"), client.consume(client.open(queue("orders.a"))));
        assertEquals(List.of("elsewhere"), client.consume(client.open(queue("orders.b"))));
        assertEquals(List.of(), node.alarms());
    }

    @Test
    void onlyACommittedSendMakesAnotherOneARepeat() {
        client.call(SEND, messages(keyed("orders.a", "rolled back", "k")).with(TRANSACTION, 1L));
        client.call(SEND, messages(keyed("orders.a", "committed late", "k")).with(TRANSACTION, 2L));
        node.crash();
        client.call(ROLLBACK, fields(TRANSACTION, 1L));
        client.send(keyed("orders.a", "committed first", "k"));
        client.call(COMMIT, fields(TRANSACTION, 2L).with(COUNT, 1));

        assertEquals(List.of("committed first"), client.consume(client.open(queue("orders.a"))));
        assertFalse(node.hasRows(Table.UNCOMMITTED_KEY));
    }

    @Test
    void redeliveriesAndDeadLettersAreExempt() {
        client.putPolicy("DLQ", Map.of("duplicateWindowMs", 5_000L));
        for (String name : List.of("orders.a", "orders.b")) {
            client.send(keyed(name, name, "k"));
            long consumer = client.open(queue(name));
            for (int delivery = 0; delivery < 2; delivery++) {
                client.call(
                        ROLLBACK, fields(DELIVERY_IDS, Requests.ids(client.receive(consumer, 1))));
            }
        }
        assertEquals(List.of("orders.a", "orders.b"), client.consume(client.open(queue("DLQ"))));
    }

    @Test
    void aPropertyWithoutEffectIsStoredAndReported() {
        JmsFields lastValue =
                message(queue("prices"), "c").with(PROPERTIES, Map.of("_AMQ_LVQ_NAME", "x"));
        client.send(keyed("prices", "a", "k"), keyed("prices", "b", "k"), lastValue);

        assertEquals(List.of("a", "b", "c"), client.consume(client.open(queue("prices"))));
        assertEquals(
                List.of("PROPERTY_IGNORED _AMQ_DUPL_ID", "PROPERTY_IGNORED _AMQ_LVQ_NAME"),
                node.alarms());
    }

    /** Never rewrite the fixture; add one with {@code -Djms.keyFixture=FILE}. */
    @Test
    void opensTheKeysOfFeatureLevel5() throws IOException {
        client.putPolicy("orders.>", Map.of("duplicateWindowMs", 600_000L));
        client.send(keyed("orders.a", "committed", "sent"));
        client.call(SEND, messages(keyed("orders.a", "open", "staged")).with(TRANSACTION, 1L));
        if (System.getProperty("jms.keyFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.keyFixture")), node.encodedLog());
        }

        JmsNode restored = JmsNode.withReliableDisk(1);
        restored.load(LogFixtures.read("keys-5.base64"));
        ModelClient later = restored.connect("later", Caller.UNRESTRICTED);
        later.send(keyed("orders.a", "repeat", "sent"), keyed("orders.a", "new", "staged"));
        assertEquals(List.of("committed", "new"), later.consume(later.open(queue("orders.a"))));
        assertTrue(restored.hasRows(Table.UNCOMMITTED_KEY));
    }

    @Test
    void theWindowNeedsFeatureLevel5() {
        node.setLevel(FeatureLevel.V4);
        assertFails(
                JmsError.UNSUPPORTED, () -> client.putPolicy(">", Map.of("duplicateWindowMs", 1L)));
    }

    private static JmsFields keyed(String queue, String body, String key) {
        return message(queue(queue), body).with(PROPERTIES, Map.of("_AMQ_DUPL_ID", key));
    }
}
