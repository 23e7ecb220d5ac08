package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.TRANSACTION;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.ROLLBACK;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.XA_COMMIT;
import static io.waystation.wire.jms.JmsOperation.XA_END;
import static io.waystation.wire.jms.JmsOperation.XA_PREPARE;
import static io.waystation.wire.jms.JmsOperation.XA_START;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKeyThatATransactionConsumesIsNoRepeat(boolean isXa) {
        client.send(keyed("orders.a", "first", "k"), keyed("orders.a", "other", "stays"));
        long consumer = client.open(queue("orders.a"));
        JmsFields work =
                messages(keyed("orders.a", "again", "k"), keyed("orders.a", "repeat", "stays"))
                        .with(DELIVERY_IDS, Requests.ids(client.receive(consumer, 1)));
        commit(work, isXa);

        assertEquals(List.of("other", "again"), client.consume(consumer));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKeyIsNoRepeatWithinItsOwnTransaction(boolean isXa) {
        for (int attempt = 0; attempt < 2; attempt++) {
            commit(messages(keyed("orders.a", "1", "k"), keyed("orders.a", "2", "k")), isXa);
        }
        assertEquals(List.of("1", "2"), client.consume(client.open(queue("orders.a"))));
    }

    @Test
    void repeatsAreCountedAndAnotherBodyRaisesAnAlarm() {
        client.send(keyed("orders.a", "same", "k"), keyed("orders.a", "same", "k"));
        assertEquals(List.of(), node.alarms());

        client.send(keyed("orders.a", "another", "k"));
        assertEquals(2, client.figures(queue("orders.a")).repeats());
        assertEquals(List.of("JMS_REPEAT_DIFFERS queue orders.a"), node.alarms());
        String message = node.engine.alarms().list().getFirst().message();
        assertTrue(message.matches(".* from the JMS client \\S+.* the key 'k' .*"), message);
    }

    @Test
    void aTransactionThatConsumesTooMuchToExamineStoresItsSends() {
        client.send(keyed("orders.a", "first", "k"));
        client.call(SEND, Requests.numbered(queue("input"), 0, 3_000));
        long[] consumed = Requests.ids(client.receive(client.open(queue("input")), 3_000));
        client.call(
                COMMIT, messages(keyed("orders.a", "second", "k")).with(DELIVERY_IDS, consumed));
        assertEquals(List.of("first", "second"), client.consume(client.open(queue("orders.a"))));
    }

    @Test
    void aPurgeWithASelectorForgetsOnlyTheKeysOfItsMessages() {
        client.send(keyed("orders.a", "purged", "k"), keyed("orders.a", "kept", "l"));
        client.transfer(
                JmsCommand.PURGE,
                fields(DESTINATION, queue("orders.a"))
                        .with(JmsField.SELECTOR, "_AMQ_DUPL_ID = 'k'"));
        client.send(keyed("orders.a", "again", "k"), keyed("orders.a", "kept", "l"));
        assertEquals(List.of("kept", "again"), client.consume(client.open(queue("orders.a"))));
    }

    @Test
    void aPurgeOfTooMuchToExamineForgetsAllKeys() {
        String large = "x".repeat(900_000);
        List<String> keys = List.of("k", "l", "m", "n");
        // A search that finds nothing at first continues in larger slices.
        keys.forEach(_ -> client.send(message(queue("orders.a"), large)));
        keys.forEach(key -> client.send(keyed("orders.a", large, key)));
        client.transfer(
                JmsCommand.PURGE,
                fields(DESTINATION, queue("orders.a"))
                        .with(JmsField.SELECTOR, "_AMQ_DUPL_ID IS NOT NULL"));
        keys.forEach(key -> client.send(keyed("orders.a", key, key)));
        List<String> bodies = client.consume(client.open(queue("orders.a")));
        assertEquals(keys, bodies.subList(keys.size(), bodies.size()));
    }

    @Test
    void aPurgeForgetsTheKeysOfItsQueue() {
        client.send(keyed("orders.a", "purged", "k"), keyed("orders.b", "kept", "k"));
        client.transfer(JmsCommand.PURGE, fields(DESTINATION, queue("orders.a")));
        node.crash();
        client.send(keyed("orders.a", "again", "k"), keyed("orders.b", "repeat", "k"));
        client.send(keyed("orders.a", "repeat", "k"));

        assertEquals(List.of("again"), client.consume(client.open(queue("orders.a"))));
        assertEquals(List.of("kept"), client.consume(client.open(queue("orders.b"))));
    }

    @Test
    void aMessageThatNoSubscriptionStoredIsNoOriginal() {
        JmsAddress topic = JmsAddress.topic("orders.news");
        JmsFields message = keyed("any", "news", "k").with(DESTINATION, topic);
        client.send(message);
        long subscriber = client.subscribe(topic, "late");
        client.send(message);
        assertEquals(List.of("news"), client.consume(subscriber));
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
        assertEquals(List.of(), restored.alarms(), "the body of the original is unknown");

        later.transfer(JmsCommand.PURGE, fields(DESTINATION, queue("orders.a")));
        later.send(keyed("orders.a", "after a purge", "sent"));
        assertEquals(1L, later.attribute(queue("orders.a"), "depth"));
    }

    /** Never rewrite the fixture; add one with {@code -Djms.purgeFixture=FILE}. */
    @Test
    void opensTheKeysAndPurgesOfRelease120() throws IOException {
        client.putPolicy("orders.>", Map.of("duplicateWindowMs", 600_000L));
        client.send(keyed("orders.a", "purged", "early"));
        client.transfer(JmsCommand.PURGE, fields(DESTINATION, queue("orders.a")));
        client.send(keyed("orders.a", "kept", "late"));
        if (System.getProperty("jms.purgeFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.purgeFixture")), node.encodedLog());
        }

        JmsNode restored = JmsNode.withReliableDisk(1);
        restored.load(LogFixtures.read("keys-6.base64"));
        ModelClient later = restored.connect("later", Caller.UNRESTRICTED);
        later.send(keyed("orders.a", "again", "early"), keyed("orders.a", "differs", "late"));
        assertEquals(List.of("kept", "again"), later.consume(later.open(queue("orders.a"))));
        assertEquals(List.of("JMS_REPEAT_DIFFERS queue orders.a"), restored.alarms());
    }

    /** An XA branch is committed by the next master. */
    private void commit(JmsFields work, boolean isXa) {
        if (!isXa) {
            client.call(COMMIT, work);
            return;
        }
        work.with(XID, new byte[] {0, 0, 0, 1, 1, 7, 8});
        Stream.of(XA_START, XA_END, XA_PREPARE).forEach(step -> client.call(step, work));
        node.crash();
        client.call(XA_COMMIT, work);
    }

    private static JmsFields keyed(String queue, String body, String key) {
        return message(queue(queue), body).with(PROPERTIES, Map.of("_AMQ_DUPL_ID", key));
    }
}
