package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.bodies;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.CLIENT_ID;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.DELIVERY_COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.ITEMS;
import static io.waystation.wire.jms.JmsField.LAST_DELIVERY;
import static io.waystation.wire.jms.JmsField.MESSAGE;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.REASON;
import static io.waystation.wire.jms.JmsField.STREAM;
import static io.waystation.wire.jms.JmsField.TOKEN;
import static io.waystation.wire.jms.JmsField.XID;
import static io.waystation.wire.jms.JmsOperation.SET_CLIENT_ID;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.request.Caller;
import io.waystation.wire.jms.DeadLetterProperties;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsOutcome;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests what the engine offers gateways, with a crash after each step. */
final class JmsGatewayTest {
    private static final JmsAddress QUEUE = JmsAddress.queue("QUEUE");
    private static final JmsAddress DLQ = JmsAddress.queue("DLQ");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient operator = node.connect();

    @BeforeEach
    void redeliverAtOnce() {
        operator.putPolicy(">", Map.of("backoffInitialMs", 0L));
    }

    @Test
    void eachOutcomeHasItsEffect() {
        ModelClient gateway = holder(1);
        for (JmsOutcome outcome : JmsOutcome.values()) {
            operator.send(message(QUEUE, outcome.name()));
        }
        List<JmsFields> held = gateway.receive(gateway.open(QUEUE), 10);
        for (JmsFields delivery : held) {
            gateway.call(
                    JmsOperation.SETTLE,
                    fields(DELIVERY_IDS, ids(List.of(delivery)))
                            .with(NAME, bodies(List.of(delivery)).getFirst())
                            .with(REASON, "why"));
            node.crash();
        }
        assertEquals(List.of("RELEASED 1", "FAILED 2", "POSSIBLY_SEEN 2"), browse(QUEUE));
        Map<String, ?> letter = JmsFields.decode(page(DLQ).getFirst().get(MESSAGE)).get(PROPERTIES);
        assertEquals(
                List.of("REJECTED", "why"),
                List.of(
                        letter.get(DeadLetterProperties.REASON),
                        letter.get(DeadLetterProperties.DETAIL)));
        gateway.call(JmsOperation.ROLLBACK, fields(DELIVERY_IDS, ids(held)));
        assertEquals(List.of("RELEASED 1", "FAILED 2", "POSSIBLY_SEEN 2"), browse(QUEUE));
        gateway.call(JmsOperation.DISCONNECT, new JmsFields());
        assertEquals(1, operator.transfer(JmsCommand.RETRY, fields(DESTINATION, DLQ)));
        assertEquals(
                List.of("RELEASED 1", "FAILED 2", "RETRIED 3", "POSSIBLY_SEEN 2", "REJECTED 1"),
                browse(QUEUE));
        assertEquals(List.of("DUPLICATE 1"), browse(DLQ));
    }

    @Test
    void aRolledBackBranchReturnsItsDeliveriesToTheirConsumerInOrder() {
        ModelClient gateway = holder(1);
        operator.send(message(QUEUE, "a"), message(QUEUE, "b"), message(QUEUE, "c"));
        long consumer = gateway.open(QUEUE);
        List<JmsFields> held = gateway.receive(consumer, 3);
        byte[] xid = ByteBuffer.allocate(6).putInt(1).put((byte) 1).array();
        for (JmsOperation step :
                List.of(
                        JmsOperation.XA_START,
                        JmsOperation.XA_END,
                        JmsOperation.XA_PREPARE,
                        JmsOperation.XA_ROLLBACK)) {
            node.crash();
            gateway.call(step, fields(XID, xid).with(DELIVERY_IDS, ids(held.subList(0, 1))));
        }
        assertEquals(List.of(), browse(QUEUE));
        gateway.call(
                JmsOperation.RECALL,
                fields(CONSUMER, consumer).with(LAST_DELIVERY, held.getFirst().get(DELIVERY_ID)));
        assertEquals(List.of("b 1", "c 1"), browse(QUEUE));
        node.crash();
        gateway.call(JmsOperation.ACKNOWLEDGE, fields(DELIVERY_IDS, ids(held.subList(0, 1))));
        assertEquals(2L, operator.attribute(QUEUE, "depth"));
    }

    @Test
    void aBrowserShowsDeliveriesInTheirPlaceUnlessABranchHasThem() {
        ModelClient gateway = holder(1);
        operator.call(JmsOperation.SEND, Requests.numbered(QUEUE, 0, 2_600));
        List<JmsFields> held = gateway.receive(gateway.open(QUEUE), 2_500);
        gateway.call(
                JmsOperation.SETTLE,
                fields(DELIVERY_IDS, ids(held.subList(1_500, 1_600)))
                        .with(NAME, JmsOutcome.RELEASED.name()));
        byte[] xid = ByteBuffer.allocate(6).putInt(1).put((byte) 1).array();
        gateway.call(JmsOperation.XA_START, fields(XID, xid));
        gateway.call(
                JmsOperation.XA_END,
                fields(XID, xid).with(DELIVERY_IDS, ids(held.subList(0, 1_100))));
        gateway.call(JmsOperation.XA_PREPARE, fields(XID, xid));

        assertEquals(Requests.numbers(1_100, 2_600), browse(gateway, ""));
        node.crash();
        assertEquals(Requests.numbers(1_100, 2_600), browse(gateway, "JMSPriority = 4"));
        assertEquals(List.of(), browse(gateway, "JMSPriority = 5"));
        assertEquals(200, browse(operator, "").size());
        gateway.call(JmsOperation.XA_ROLLBACK, fields(XID, xid));
        assertEquals(Requests.numbers(0, 2_600), browse(gateway, ""));
    }

    private static List<String> browse(ModelClient client, String selector) {
        List<String> bodies = new ArrayList<>();
        JmsFields request = fields(DESTINATION, QUEUE).with(JmsField.SELECTOR, selector);
        do {
            JmsFields page = client.call(JmsOperation.BROWSE, request);
            bodies.addAll(bodies(page.get(ITEMS)));
            request.with(JmsField.CURSOR, page.find(JmsField.CURSOR));
        } while (request.has(JmsField.CURSOR));
        return bodies;
    }

    @Test
    void displacedTokensStayWithTheirStream() {
        ModelClient gateway = holder(1);
        for (long stream : List.of(1L, 1L, 2L)) {
            for (int producer = 0; producer < 100; producer++) {
                gateway.call(
                        JmsOperation.SEND,
                        messages(message(QUEUE, "a"))
                                .with(STREAM, stream)
                                .with(TOKEN, producer + ":1"));
            }
            node.crash();
        }

        assertEquals(200L, operator.attribute(QUEUE, "depth"));
    }

    @Test
    void aTakeoverKeepsTemporaryQueuesAndTokensAndDisplacesTheHolder() {
        JmsAddress replies = new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, "replies");
        JmsFields send = messages(message(replies, "once")).with(STREAM, 1L).with(TOKEN, "1:1:1");
        ModelClient first = holder(1);
        first.call(JmsOperation.CREATE_DESTINATION, fields(DESTINATION, replies));
        first.call(JmsOperation.SEND, send);
        assertEquals(1, first.receive(first.open(replies), 10).size());
        first.disconnectFor(1_000);
        ModelClient second = holder(2);
        second.call(JmsOperation.SEND, send);
        assertEquals(List.of("once 2"), counted(second.receive(second.open(replies), 10)));
        node.crash();
        assertFails(JmsError.CONNECTION_UNKNOWN, () -> node.advanceTime(2_000));
    }

    @Test
    void theTakeoverOfAConnectionThatHasJoinedABranchRollsItBackForGood() {
        byte[] xid = ByteBuffer.allocate(6).putInt(1).put((byte) 1).array();
        operator.call(JmsOperation.XA_START, fields(XID, xid));
        ModelClient first = holder(1);
        first.call(JmsOperation.XA_END, messages(message(QUEUE, "joined")).with(XID, xid));
        node.crash();
        first.disconnectFor(1_000_000);
        ModelClient second = holder(2);
        second.call(JmsOperation.HEARTBEAT, new JmsFields());
        for (int replay = 0; replay < 2; replay++) {
            node.crash();
            assertFails(
                    JmsError.ROLLED_BACK,
                    () -> second.call(JmsOperation.XA_PREPARE, fields(XID, xid)));
        }
    }

    @Test
    void aClientIdIsFreeSoonAfterAFailoverOnlyIfItsGatewayHasNotReturned() {
        ModelClient dead = holder(1);
        ModelClient alive = new ModelClient(node, "alive", Caller.UNRESTRICTED, 2L);
        node.clients.add(alive);
        ModelClient direct = node.connect();
        Map.of("dead", dead, "alive", alive, "direct", direct)
                .forEach((id, client) -> client.call(SET_CLIENT_ID, fields(CLIENT_ID, id)));
        operator.send(message(QUEUE, "held"));
        assertEquals(1, dead.receive(dead.open(QUEUE), 1).size());
        node.crash();
        dead.disconnectFor(1_000_000);
        direct.disconnectFor(1_000_000);
        assertFails(JmsError.INVALID_CLIENT_ID, () -> claim("dead"));

        node.advanceTime(JmsProtocol.RECONNECT_GRACE_MS);

        assertFails(JmsError.INVALID_CLIENT_ID, () -> claim("alive"));
        assertFails(JmsError.INVALID_CLIENT_ID, () -> claim("direct"));
        claim("dead");
        assertEquals(List.of("held 2"), counted(operator.receive(operator.open(QUEUE), 1)));
    }

    private void claim(String clientId) {
        operator.call(SET_CLIENT_ID, fields(CLIENT_ID, clientId));
    }

    private ModelClient holder(long number) {
        ModelClient client = new ModelClient(node, "shared", Caller.UNRESTRICTED, number);
        node.clients.add(client);
        return client;
    }

    private List<JmsFields> page(JmsAddress queue) {
        return operator.call(JmsOperation.BROWSE, fields(DESTINATION, queue)).get(ITEMS);
    }

    private List<String> browse(JmsAddress queue) {
        return counted(page(queue));
    }

    private static List<String> counted(List<JmsFields> items) {
        return items.stream()
                .map(item -> bodies(List.of(item)).getFirst() + " " + item.get(DELIVERY_COUNT))
                .toList();
    }

    /** Never rewrite the fixture. For a new format, add one with {@code -Djms.fixture=FILE}. */
    @Test
    void theTokensOfLevel6Open() throws IOException {
        JmsFields send = messages(message(QUEUE, "once")).with(STREAM, 1L).with(TOKEN, "1:1:1");
        holder(1).call(JmsOperation.SEND, send);
        if (System.getProperty("jms.fixture") != null) {
            Files.write(Path.of(System.getProperty("jms.fixture")), node.encodedLog());
        }
        JmsNode upgraded = new JmsNode(2);
        upgraded.load(LogFixtures.read("tokens-6.base64"));
        ModelClient client = new ModelClient(upgraded, "shared", Caller.UNRESTRICTED, 2L);
        upgraded.clients.add(client);

        client.call(JmsOperation.SEND, send);

        assertEquals(List.of("once"), client.consume(client.open(QUEUE)));
    }
}
