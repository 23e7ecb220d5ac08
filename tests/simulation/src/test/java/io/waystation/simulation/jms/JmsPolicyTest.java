package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.AFTER;
import static io.waystation.wire.jms.JmsField.BLOCKED_MS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsOperation.COMMIT;
import static io.waystation.wire.jms.JmsOperation.SEND;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** Tests the management of policies, their precedence, and the broker's side of blocked sends. */
final class JmsPolicyTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("ORDERS.EU.IN");

    private final JmsNode node = new JmsNode(3);
    private final ModelClient client = node.connect();

    @Test
    void eachSettingComesFromTheMostSpecificSource() {
        client.send(message(QUEUE, "existing"));
        client.putPolicy(">", Map.of("deliveriesMax", 1L, "bytesMax", 1_000L, "messagesMax", 9L));
        client.putPolicy("ORDERS.*.IN", Map.of("deliveriesMax", 3L, "backoffMultiplier", "1.5"));
        client.putPolicy("ORDERS.>", Map.of("deliveriesMax", 2L, "expiryQueue", "OLD.{name}"));
        client.putPolicy("OTHER.>", Map.of("blockTimeoutMs", 1L));
        client.configure(QUEUE, "messagesMax", 0L);
        node.crash();
        assertEquals("0 destination ", effective("messagesMax"));
        assertEquals("1000 policy >", effective("bytesMax"));
        assertEquals("3 policy ORDERS.*.IN", effective("deliveriesMax"));
        assertEquals("1.5 policy ORDERS.*.IN", effective("backoffMultiplier"));
        assertEquals("OLD.ORDERS.EU.IN policy ORDERS.>", effective("expiryQueue"));
        assertEquals("0 default ", effective("blockTimeoutMs"));
        assertEquals(3L, client.attribute(QUEUE, "deliveriesMax"));

        JmsFields specific = fields(PROPERTIES, Map.of("pattern", "ORDERS.*.IN"));
        client.manage(JmsCommand.DELETE_POLICY, specific);
        assertEquals(2L, client.attribute(QUEUE, "deliveriesMax"));
        assertFails(
                JmsError.INVALID_DESTINATION,
                () -> client.manage(JmsCommand.DELETE_POLICY, specific));
        client.configure(QUEUE, "messagesMax", "");
        assertEquals(9L, client.attribute(QUEUE, "messagesMax"));
        node.crash();
        assertEquals(
                List.of("ORDERS.>", "OTHER.>", ">"),
                policies().stream().map(policy -> policy.get("pattern")).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "A.>.B, deliveriesMax, 1, must be its last segment",
        "A*, deliveriesMax, 1, a wildcard must be a whole segment",
        "A.#, deliveriesMax, 1, # is not a wildcard",
        "'', deliveriesMax, 1, 1 to 255 characters",
        "A, deliveryMax, 1, deliveryMax is not a setting",
        "A, deliveriesMax, -1, deliveriesMax must be a whole number",
        "A, blockTimeoutMs, 1.5, blockTimeoutMs must be a whole number",
        "A, backoffMultiplier, 0.5, backoffMultiplier must be a number from 1 to 100",
        "A, backoffMultiplier, NaN, backoffMultiplier must be a number",
        "A, backoffMaxMs, 5, backoffMaxMs must not be less than backoffInitialMs",
        "A, deadLetterQueue, '', deadLetterQueue must be a queue name",
        "A, deadLetterQueue, A, deadLetterQueue must differ",
        "A, deadLetterQueue, DLQ.{queue}, unknown placeholder",
        "A, deadLetterQueue, DLQ.*, has a wildcard",
        "A, expiryQueue, {name}, expiryQueue needs a prefix or suffix"
    })
    void aBadPolicyIsNamedAndChangesNothing(
            String pattern, String key, String value, String cause) {
        client.putPolicy("A", Map.of("messagesMax", 5L));
        String error =
                assertThrows(
                                WireException.class,
                                () ->
                                        client.putPolicy(
                                                pattern,
                                                Map.of("backoffInitialMs", 10L, key, value)))
                        .getMessage();
        assertTrue(error.startsWith("Policy '" + pattern + "'") && error.contains(cause), error);
        assertEquals(List.of(Map.of("pattern", "A", "messagesMax", 5L)), policies());
    }

    @Test
    void onlyAClientThatCanWaitIsBlockedAndOnlyUntilTheTimeout() {
        fill();
        assertFails(JmsError.FULL, () -> client.send(message(QUEUE, "released client")));
        assertFails(JmsError.BLOCKED, () -> client.call(SEND, waited(999, "b")));
        assertFails(JmsError.FULL, () -> client.call(SEND, waited(1_000, "b")));
        assertFails(JmsError.ROLLED_BACK, () -> client.call(COMMIT, waited(1_000, "b")));
        JmsFields neverFits = messages(message(QUEUE, "b"), message(QUEUE, "c"));
        assertFails(JmsError.FULL, () -> client.call(SEND, neverFits.with(BLOCKED_MS, 0L)));
    }

    @Test
    void aSendDoesNotOvertakeABlockedOneEvenAfterAFailover() {
        fill();
        assertFails(JmsError.BLOCKED, () -> client.call(SEND, waited(0, "b")));
        long blocked = client.sequence;
        long consumer = client.open(QUEUE);
        assertEquals(List.of("a"), client.consume(consumer));
        node.crash();
        assertFails(JmsError.BLOCKED, () -> client.call(SEND, waited(0, "c").with(AFTER, blocked)));
        client.call(SEND, waited(0, "other session").with(AFTER, blocked - 1));
        assertEquals(List.of("other session"), client.consume(consumer));
    }

    private void fill() {
        client.putPolicy("ORDERS.>", Map.of("messagesMax", 1L, "blockTimeoutMs", 1_000L));
        client.send(message(QUEUE, "a"));
    }

    private static JmsFields waited(long ms, String body) {
        return messages(message(QUEUE, body)).with(BLOCKED_MS, ms);
    }

    private List<Map<String, Object>> policies() {
        return attributes(client.manage(JmsCommand.LIST_POLICIES, new JmsFields()));
    }

    private String effective(String setting) {
        return attributes(client.manage(JmsCommand.EFFECTIVE_SETTINGS, fields(DESTINATION, QUEUE)))
                .stream()
                .filter(item -> item.get("setting").equals(setting))
                .map(item ->
                        item.get("value") + " " + item.get("source") + " " + item.get("pattern"))
                .findFirst()
                .orElseThrow();
    }

    private static List<Map<String, Object>> attributes(JmsFields response) {
        return response.get(ITEMS).stream().map(item -> item.get(PROPERTIES)).toList();
    }
}
