package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.apiclient.ApiClient;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jmstests.JakartaBridge;
import io.waystation.jmstests.JmsFixture;
import io.waystation.jmstests.TestXid;
import io.waystation.system.drill.QueuePlugins;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

import javax.jms.ConnectionFactory;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Queue;
import javax.jms.Session;
import javax.jms.XAConnection;
import javax.jms.XAConnectionFactory;
import javax.jms.XASession;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** Tests that each protocol's forwarder keeps its input while the broker refuses its output. */
class RefusedForwardingTest extends JmsFixture {
    /** More than the destination's limit, and than that of ActiveMQ's client. */
    private static final int ATTEMPTS = 3;

    private final QueuePlugins plugins = QueuePlugins.shared();
    private final String input = name + ".QUEUE";
    private final String output = name + ".OUT";
    private ApiClient api;
    private Queue full;

    @Override
    protected ConnectionFactory createFactory() {
        return new WaystationConnectionFactory(plugins.cluster().url());
    }

    @BeforeEach
    void fillTheOutput() throws JMSException {
        api = closeLater(plugins.cluster().administrator());
        api.put("/jms/policies/" + input, Map.of("deliveriesMax", 2));
        api.put("/jms/policies/" + output, Map.of("messagesMax", 1));
        full = session.createQueue(output);
        send(full, "filler");
        send(queue, "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"waystation", "openwire", "amqp"})
    void aLocalTransactionCommitsOnceThereIsRoom(String protocol) throws JMSException {
        Object source =
                switch (protocol) {
                    case "openwire" ->
                            JakartaBridge.convert(new ActiveMQConnectionFactory(openWireUrl()));
                    case "amqp" ->
                            JakartaBridge.convert(
                                    Clients.factory(
                                            protocol, "127.0.0.1:" + plugins.port(protocol)));
                    default -> factory;
                };
        Session work =
                connect((ConnectionFactory) source).createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = work.createConsumer(work.createQueue(input));
        MessageProducer producer = work.createProducer(work.createQueue(output));
        for (int i = 0; i < ATTEMPTS; i++) {
            Message received = next(consumer);
            assertEquals(i > 0, received.getJMSRedelivered());
            producer.send(received);
            JMSException refusal = assertThrows(JMSException.class, work::commit);
            assertTrue(refusal.getMessage().contains("is full"), refusal::toString);
        }
        MessageConsumer drain = session.createConsumer(full);
        expect(drain, "filler");
        producer.send(next(consumer));
        work.commit();
        expect(drain, "a");
        assertInputHas(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"waystation", "openwire"})
    void anXaTransactionOverTwoConnectionsKeepsItsInput(String protocol) throws Exception {
        XAConnectionFactory source =
                (XAConnectionFactory)
                        (protocol.equals("openwire")
                                ? JakartaBridge.convert(
                                        new ActiveMQXAConnectionFactory(openWireUrl()))
                                : factory);
        XASession in = xaSession(source);
        XASession out = xaSession(source);
        MessageConsumer consumer = in.createConsumer(in.createQueue(input));
        MessageProducer producer = out.createProducer(out.createQueue(output));
        for (int i = 0; i < ATTEMPTS; i++) {
            TestXid xid = new TestXid();
            in.getXAResource().start(xid, XAResource.TMNOFLAGS);
            Message received = next(consumer);
            out.getXAResource().start(xid, XAResource.TMJOIN);
            producer.send(received);
            in.getXAResource().end(xid, XAResource.TMSUCCESS);
            if (protocol.equals("openwire")) {
                out.getXAResource().end(xid, XAResource.TMSUCCESS);
                assertThrows(XAException.class, () -> in.getXAResource().commit(xid, true));
            } else {
                assertThrows(
                        XAException.class,
                        () -> out.getXAResource().end(xid, XAResource.TMSUCCESS));
                in.getXAResource().rollback(xid);
            }
        }
        assertInputHas(1);
    }

    /** The refusal ends the connection, which also holds the next message. */
    @Test
    void aStompTransactionKeepsItsInputAndItsPrefetch() throws Exception {
        send(queue, "b");
        for (int i = 0; i < ATTEMPTS; i++) {
            try (StompClient client = StompClient.connect(plugins.port("stomp"), "1.2")) {
                client.write(
                        "SUBSCRIBE",
                        "",
                        "id:1",
                        "destination:/queue/" + input,
                        "ack:client-individual");
                String ack = client.expect("MESSAGE").get("ack");
                client.expect("MESSAGE");
                client.write("BEGIN", "", "transaction:t");
                client.write("SEND", "a", "transaction:t", "destination:/queue/" + output);
                client.write("ACK", "", "transaction:t", "id:" + ack);
                client.write("COMMIT", "", "transaction:t", "receipt:r");
                client.expectError("is full");
            }
        }
        assertInputHas(2);
    }

    private String openWireUrl() {
        return "failover:(tcp://127.0.0.1:"
                + plugins.port("openwire")
                + ")?jms.redeliveryPolicy.maximumRedeliveries=1"
                + "&jms.redeliveryPolicy.initialRedeliveryDelay=0";
    }

    private XASession xaSession(XAConnectionFactory source) throws JMSException {
        XAConnection xa = closeLater(source.createXAConnection());
        xa.start();
        return xa.createXASession();
    }

    private void assertInputHas(int messages) {
        var figures = api.get("/jms/queues/" + input);
        assertEquals(0, figures.required("deadLettered").asLong());
        assertEquals(messages, figures.required("depth").asLong());
    }
}
