package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.PURGED_UNTIL;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests that the quarantine does not bring back the JMS messages that an operator has purged. */
final class JmsRepublishPurgedTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("orders");
    private static final JmsAddress TOPIC = JmsAddress.topic("prices");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient client = node.connect();

    @TempDir private Path directory;

    /**
     * Never rewrite the fixture after a release. {@code -Djms.purgeFixture=FILE} writes a new one.
     */
    @Test
    void aTailAndAStoreShowWhatIsStillPurged() throws IOException {
        for (String body : List.of("undone", "permanent", "expired", "undoable", "waiting")) {
            client.send(message(QUEUE, body).with(JmsField.TYPE, body));
        }
        purge(QUEUE, "JMSType = 'undone'", true);
        undo(client);
        assertEquals(1, client.receive(client.open(QUEUE), 1).size());
        purge(QUEUE, "JMSType = 'permanent'", false);
        purge(QUEUE, "JMSType = 'expired'", true);
        node.expireDeletions();
        purge(QUEUE, "JMSType = 'undoable'", true);

        List<String> expected =
                List.of(
                        "undone",
                        "permanent: final",
                        "expired: final",
                        "undoable: kept",
                        "waiting");
        assertEquals(expected, states(Quarantined.tail(node, directory.resolve("tail"))));
        assertEquals(expected, states(Quarantined.store(node, 0, directory.resolve("groups"))));

        if (System.getProperty("jms.purgeFixture") != null) {
            Files.write(Path.of(System.getProperty("jms.purgeFixture")), node.encodedLog());
        }
        JmsNode stored = LogFixtures.restore(LogFixtures.read("purges-7.base64"));
        assertEquals(expected, states(Quarantined.tail(stored, directory.resolve("fixture"))));
    }

    @Test
    void aStoreShowsAPurgeBeforeItsFirstFrame() {
        client.send(message(QUEUE, "purged"));
        purge(QUEUE, "", true);
        JmsAddress other = JmsAddress.queue("other");
        client.send(message(other, "consumed".repeat(5_000)));
        client.consume(client.open(other));
        int reclaimed = node.committed.records().size();
        client.send(message(QUEUE, "waiting"));

        assertEquals(
                List.of("purged: kept", "waiting"),
                states(Quarantined.store(node, reclaimed, directory)));
    }

    @Test
    void aMessageThatAnotherSubscriptionStillHasIsNotPurged() throws IOException {
        client.open(durable("idle"));
        long busy = client.open(durable("busy"));
        client.send(message(TOPIC, "held"), message(TOPIC, "waiting"));
        client.receive(busy, 1);
        assertEquals(3, purge(TOPIC, "", true));

        List<String> expected = List.of("held", "waiting: kept");
        assertEquals(expected, states(Quarantined.tail(node, directory.resolve("tail"))));
        assertEquals(expected, states(Quarantined.store(node, 0, directory.resolve("groups"))));
    }

    @Test
    void aLostPurgeReturnsWithItsMessagesAndItsExpiry() throws IOException {
        client.send(message(QUEUE, "a"), message(QUEUE, "b"));
        purge(QUEUE, "", true);
        List<Object> expiry = expiries(client);
        JmsNode successor = JmsNode.withReliableDisk(2);
        successor.advanceTime(5_000);
        ModelClient operator = successor.connect();

        republish(operator, Quarantined.tail(node, directory));

        assertEquals(0L, operator.attribute(QUEUE, "depth"));
        assertEquals(expiry, expiries(operator));
        undo(operator);
        assertEquals(List.of("a", "b"), operator.consume(operator.open(QUEUE)));
        successor.assertEmpty();
    }

    @Test
    void aPurgeThatTheGroupStillHasGainsNoCopies() throws IOException {
        client.send(message(QUEUE, "a"));
        purge(QUEUE, "", true);

        republish(client, Quarantined.tail(node, directory));

        assertEquals(1, deletions(client).size());
        undo(client);
        assertEquals(List.of("a"), client.consume(client.open(QUEUE)));
    }

    @Test
    void aPurgeThatHasExpiredInTheQuarantineKeepsNothing() throws IOException {
        client.send(message(QUEUE, "a"));
        purge(QUEUE, "", true);
        List<JmsFields> envelopes = Quarantined.tail(node, directory);
        node.expireDeletions();

        republish(client, envelopes);

        assertEquals(List.of(), deletions(client));
        node.assertEmpty();
    }

    private static List<String> states(List<JmsFields> envelopes) {
        return envelopes.stream().map(each -> Quarantined.body(each) + state(each)).toList();
    }

    private static String state(JmsFields envelope) {
        if (!envelope.has(PURGED_UNTIL)) {
            return "";
        }
        return envelope.get(PURGED_UNTIL) == 0 ? ": final" : ": kept";
    }

    private static void republish(ModelClient operator, List<JmsFields> envelopes) {
        for (int i = 0; i < envelopes.size(); i++) {
            operator.manage(
                    JmsCommand.REPUBLISH,
                    messages(envelopes.get(i)).with(JmsField.CURSOR, (long) i));
        }
    }

    private int purge(JmsAddress destination, String selector, boolean isUndoable) {
        return client.transfer(
                JmsCommand.PURGE,
                fields(DESTINATION, destination)
                        .with(JmsField.SELECTOR, selector)
                        .with(PROPERTIES, Map.of(JmsCommand.UNDOABLE, isUndoable)));
    }

    private static JmsFields durable(String name) {
        return fields(DESTINATION, TOPIC)
                .with(JmsField.NAME, name)
                .with(JmsField.DURABLE, true)
                .with(JmsField.SHARED, true);
    }

    private static List<JmsFields> deletions(ModelClient operator) {
        return operator.manage(JmsCommand.LIST_DELETED, new JmsFields()).get(ITEMS);
    }

    private static List<Object> expiries(ModelClient operator) {
        return deletions(operator).stream()
                .map(each -> Objects.requireNonNull(each.get(PROPERTIES).get("expiresAtMs")))
                .toList();
    }

    private static void undo(ModelClient operator) {
        operator.manage(
                JmsCommand.UNDELETE,
                fields(PROPERTIES, deletions(operator).getFirst().get(PROPERTIES)));
    }
}
