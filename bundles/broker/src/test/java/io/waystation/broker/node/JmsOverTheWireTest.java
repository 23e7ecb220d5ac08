package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.access.RateLimit;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

final class JmsOverTheWireTest {
    private static final JmsAddress ORDERS = JmsAddress.queue("ORDERS.IN");

    @RegisterExtension final BrokerFixture broker = new BrokerFixture();

    @Test
    void deliversWhatTheSelectorMatchesAfterAMalformedRequest() throws Exception {
        assertTrue(broker.routes.has(JmsProtocol.HOME_TOPIC));
        BrokerFixture.Client client = broker.client();
        expect(0, client, connect());
        expect(JmsError.INVALID_REQUEST.code(), client, send("x").withBody(new byte[] {40, 0, 0}));
        expect(0, client, send("plain"));
        expect(0, client, send("urgent"));
        expect(0, client, openConsumer());
        expect(
                0,
                client,
                JmsOperation.FLOW.request(
                        new JmsFields()
                                .with(JmsField.CONSUMER, 1L)
                                .with(JmsField.COUNT, 9)
                                .with(JmsField.BYTES, 999L)));

        RemotingCommand push = client.pushed().remove();
        List<JmsFields> items = JmsFields.decode(push.bodyBytes()).get(JmsField.ITEMS);
        push.release();
        assertEquals(
                List.of("urgent"),
                items.stream()
                        .map(item ->
                                JmsFields.decode(item.get(JmsField.MESSAGE)).get(JmsField.TYPE))
                        .toList());
    }

    @Test
    void delaysOnlyTheResponsesToLimitedSendsAndSendsThemBeforeADisconnect() throws Exception {
        broker.rateLimits = List.of(new RateLimit(RateLimit.Kind.SEND, "*", ORDERS.name(), 1));
        BrokerFixture.Client client = broker.client();
        expect(0, client, connect());
        expect(0, client, send("overdraws the limit for an hour", 3_600));

        CompletableFuture<RemotingCommand> delayed = client.start(send("plain"));
        expect(0, client, openConsumer());
        assertFalse(delayed.isDone());

        expect(0, client, JmsOperation.DISCONNECT.request(new JmsFields()));
        assertTrue(delayed.isDone());
        assertCode(0, delayed.get());
    }

    @Test
    void secondSocketsLeaveTheLastFifthOfThePortToMainSockets() throws Exception {
        broker.limitConnections(5);
        expect(0, broker.client(), connect("a"));
        expect(0, broker.client(), openSecondSocket("a"));
        expect(0, broker.client(), connect("b"));

        expect(JmsError.LIMIT_EXCEEDED.code(), broker.client(), openSecondSocket("b"));

        expect(0, broker.client(), connect("c"));
    }

    private static RemotingCommand connect() {
        return connect("c");
    }

    private static RemotingCommand connect(String connection) {
        return JmsOperation.CONNECT.request(identity(connection));
    }

    private static RemotingCommand openSecondSocket(String connection) {
        return JmsOperation.OPEN_ACKNOWLEDGEMENTS.request(identity(connection));
    }

    private static JmsFields identity(String connection) {
        return new JmsFields().with(JmsField.CONNECTION, connection).with(JmsField.ATTEMPT, 1L);
    }

    private static RemotingCommand openConsumer() {
        return JmsOperation.OPEN_CONSUMER.request(
                new JmsFields()
                        .with(JmsField.CONSUMER, 1L)
                        .with(JmsField.DESTINATION, ORDERS)
                        .with(JmsField.SELECTOR, "JMSType LIKE 'ur%'"));
    }

    private static RemotingCommand send(String type) {
        return send(type, 1);
    }

    private static RemotingCommand send(String type, int copies) {
        byte[] message =
                new JmsFields()
                        .with(JmsField.DESTINATION, ORDERS)
                        .with(JmsField.TYPE, type)
                        .encode();
        return JmsOperation.SEND.request(
                new JmsFields().with(JmsField.MESSAGES, Collections.nCopies(copies, message)));
    }

    private static void expect(int code, BrokerFixture.Client client, RemotingCommand request)
            throws Exception {
        RemotingCommand response = client.call(request);
        response.release();
        assertCode(code, response);
    }
}
