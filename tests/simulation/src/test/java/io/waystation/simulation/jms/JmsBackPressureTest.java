package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.ids;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.BODY_LENGTH;
import static io.waystation.wire.jms.JmsField.BYTES;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DELIVERY_IDS;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.INDEX;
import static io.waystation.wire.jms.JmsField.MAY_EXCEED;
import static io.waystation.wire.jms.JmsField.MESSAGE;
import static io.waystation.wire.jms.JmsField.MUST_WAIT;
import static io.waystation.wire.jms.JmsField.UPLOAD;
import static io.waystation.wire.jms.JmsOperation.ACKNOWLEDGE;
import static io.waystation.wire.jms.JmsOperation.FLOW;
import static io.waystation.wire.jms.JmsOperation.READ_CHUNK;
import static io.waystation.wire.jms.JmsOperation.SEND;
import static io.waystation.wire.jms.JmsOperation.WRITE_CHUNK;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.request.Caller;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Tests the master's part in the back-pressure of gateways. */
final class JmsBackPressureTest {
    private static final JmsAddress FIRST = JmsAddress.queue("FIRST");
    private static final JmsAddress SECOND = JmsAddress.queue("SECOND");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient direct = node.connect();
    private final ModelClient gateway = new ModelClient(node, "gateway", Caller.UNRESTRICTED, 1L);
    private final byte[] body = new byte[100_000];

    JmsBackPressureTest() {
        node.clients.add(gateway);
        node.random.nextBytes(body);
    }

    @Test
    void aSharedBodyStaysUntilItsLastCopyIsConsumed() {
        gateway.call(WRITE_CHUNK, fields(UPLOAD, 1L).with(BODY, body));
        gateway.send(
                Stream.of(FIRST, JmsAddress.topic("UNREAD"), SECOND)
                        .map(target ->
                                fields(DESTINATION, target)
                                        .with(UPLOAD, 1L)
                                        .with(BODY_LENGTH, body.length))
                        .toArray(JmsFields[]::new));

        for (JmsAddress queue : List.of(FIRST, SECOND)) {
            node.crash();
            node.reclaim();
            List<JmsFields> held = direct.receive(direct.open(queue), 1);
            assertArrayEquals(body, readBody(direct, held.getFirst()));
            direct.call(ACKNOWLEDGE, fields(DELIVERY_IDS, ids(held)));
        }
        node.assertEmpty();
    }

    @Test
    void aGatewayFetchesABodyThatExceedsItsCredit() {
        JmsFields delivery = receiveWithLittleCredit(gateway);

        assertFalse(JmsFields.decode(delivery.get(MESSAGE)).has(BODY));
        assertTrue(delivery.get(BYTES) > body.length);
        node.crash();
        assertArrayEquals(body, readBody(gateway, delivery));
    }

    @Test
    void otherClientsGetTheBodyAtOnce() {
        assertArrayEquals(body, inlineBody(receiveWithLittleCredit(direct)));
    }

    @Test
    void aGatewayGetsTheBodyAtOnceBeforeTheFinalization() {
        node.setFeatureLevel(FeatureLevel.BASE);
        // The fixture's master reads the level when it starts.
        node.crash();

        assertArrayEquals(body, inlineBody(receiveWithLittleCredit(gateway)));
    }

    @Test
    void onlyAGatewayMayExceedALimit() {
        direct.configure(FIRST, "messagesMax", 1L);
        direct.send(message(FIRST, "fits"));
        JmsFields excess = messages(message(FIRST, "exceeds")).with(MAY_EXCEED, true);

        assertFails(JmsError.FULL, () -> direct.call(SEND, excess));
        gateway.call(SEND, excess);

        assertEquals(List.of("fits", "exceeds"), direct.consume(direct.open(FIRST)));
    }

    @Test
    void aSendThatCouldNeverFitIsNotToldToWait() {
        direct.configure(FIRST, "bytesMax", 1_000L);
        JmsFields large = messages(fields(DESTINATION, FIRST).with(BODY, body));

        assertFails(JmsError.LIMIT_EXCEEDED, () -> gateway.call(SEND, large.with(MUST_WAIT, true)));
    }

    private JmsFields receiveWithLittleCredit(ModelClient client) {
        direct.send(fields(DESTINATION, FIRST).with(BODY, body));
        client.call(FLOW, fields(CONSUMER, client.open(FIRST)).with(COUNT, 1).with(BYTES, 1_000L));
        return client.received.getLast();
    }

    private static byte[] inlineBody(JmsFields delivery) {
        return JmsFields.decode(delivery.get(MESSAGE)).get(BODY);
    }

    private static byte[] readBody(ModelClient client, JmsFields delivery) {
        return client.call(
                        READ_CHUNK, fields(DELIVERY_ID, delivery.get(DELIVERY_ID)).with(INDEX, 0))
                .get(BODY);
    }
}
