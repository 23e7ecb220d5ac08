package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.jmstests.protocols.AmqpClient;
import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.transaction.Coordinator;
import org.apache.qpid.proton.amqp.transaction.Declare;
import org.apache.qpid.proton.amqp.transaction.Declared;
import org.apache.qpid.proton.amqp.transaction.Discharge;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;

/**
 * Tests that a connection's frames take effect in their order, and what may pass a blocked send.
 */
class OrderTest extends BackPressureFixture {
    /** An overtaking frame wins a race, which it does not do every time. */
    private static final int RACES = 10;

    private static final int INPUTS = 100;

    private final String toQueue = "destination:/queue/" + queue;
    private final String toOther = "destination:/queue/" + other;

    @Test
    void anOpenWireSubscriberGetsNothingThatItsSessionSentBefore() throws Exception {
        Session session = connect("openwire").createSession();
        for (String race : numbers(RACES)) {
            Topic topic = session.createTopic(name + "." + race);
            MessageProducer producer = sendFive(session, topic);
            MessageConsumer subscriber = session.createConsumer(topic);
            producer.send(session.createTextMessage("later"));
            assertEquals("later", subscriber.receive(WAIT.toMillis()).getBody(String.class));
        }
    }

    @Test
    void anOpenWireBrowserSeesAllThatItsSessionSentBefore() throws Exception {
        Session session = connect("openwire").createSession();
        for (String race : numbers(RACES)) {
            Queue browsed = session.createQueue(queue + race);
            sendFive(session, browsed);
            Enumeration<?> messages = session.createBrowser(browsed).getEnumeration();
            assertEquals(5, Collections.list(messages).size());
        }
    }

    private static MessageProducer sendFive(Session session, Destination destination)
            throws JMSException {
        MessageProducer producer = session.createProducer(destination);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        for (String text : numbers(5)) {
            producer.send(session.createTextMessage(text));
        }
        return producer;
    }

    @Test
    void anAmqpTransactionFollowsTheEarlierSendsOfItsLink() throws Exception {
        Receiver receiver = receiver("stomp", queue);
        AmqpClient client = amqp();
        int coordinator = client.attach(new Coordinator());
        int link = client.sender(queue);
        for (int race = 0; race < RACES; race++) {
            Declared declared =
                    (Declared)
                            client.send(
                                    coordinator, null, client.encode(new AmqpValue(new Declare())));
            TransactionalState within = new TransactionalState();
            within.setTxnId(declared.getTxnId());
            Discharge commit = new Discharge();
            commit.setTxnId(declared.getTxnId());
            presettle(client, link, "A", null);
            presettle(client, link, "B", null);
            presettle(client, link, "C", within);
            client.send(coordinator, new AmqpValue(commit));
            receiver.expect(List.of("A", "B", "C"));
        }
    }

    private static void presettle(AmqpClient client, int link, String text, DeliveryState state)
            throws IOException {
        client.transfer(
                link,
                client.encode(new AmqpValue(text)),
                first -> {
                    first.setSettled(true);
                    first.setState(state);
                },
                _ -> {});
    }

    @Test
    void aStompWorkerWhoseOutputIsRefusedKeepsItsInputs() throws Exception {
        fill(queue, 0);
        forwardInputs("receipt:r\n").expectError("full");
        assertDepthStays(other, INPUTS);
    }

    @Test
    void aStompWorkerWhoseOutputWaitsKeepsItsInputsUntilThen() throws Exception {
        fill(queue, 0);
        forwardInputs("");
        assertDepthStays(other, INPUTS);
        nodes.limit(queue, 0, 0);
        awaitDepth(queue, 1 + INPUTS);
        awaitDepth(other, 0);
    }

    /** Sends each input on and then acknowledges it, without waiting in between. */
    private StompClient forwardInputs(String sendHeaders) throws Exception {
        store(other, numbers(INPUTS));
        StompClient worker = stomp();
        worker.write("SUBSCRIBE", "", "id:s", "ack:client-individual", toOther);
        StringBuilder frames = new StringBuilder();
        for (String input : numbers(INPUTS)) {
            frames.append("SEND\n%s%s\n\n%s\0".formatted(sendHeaders, toQueue, input));
            frames.append("ACK\nid:%s\n\n\0".formatted(worker.expectMessage(input).get("ack")));
        }
        worker.write(frames.toString());
        return worker;
    }

    @Test
    void noStompFramePassesABlockedSend() throws Exception {
        fill(queue, FOR_EVER);
        store(other, List.of("earlier"));
        StompClient client = stomp();
        client.write("SEND", "blocked", toQueue);
        client.write("SEND", "behind", toOther);
        client.write("SUBSCRIBE", "", "id:s", toOther);
        assertDepthStays(other, 1);
        expectIn(queue, "filler", "blocked");
        client.expectMessage("earlier");
        client.expectMessage("behind");
    }

    @Test
    void nothingTakesEffectAfterARefusedStompFrame() throws Exception {
        fill(queue, 200);
        store(other, List.of("earlier"));
        StompClient client = stomp();
        client.write("SEND\nreceipt:r\n%s\n\n\0SEND\n%s\n\nbehind\0".formatted(toQueue, toOther));
        client.expectError("full");
        assertDepthStays(other, 1);
    }

    @Test
    void anotherOpenWireSessionPassesABlockedSendButAnAcknowledgementOfItsOwnDoesNot()
            throws Exception {
        fill(queue, FOR_EVER);
        store(other, List.of("input"));
        Connection connection = connect("openwire", "useAsyncSend=true");
        Session worker = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        Message input = worker.createConsumer(worker.createQueue(other)).receive(WAIT.toMillis());
        worker.createProducer(worker.createQueue(queue)).send(worker.createTextMessage("output"));
        input.acknowledge();
        promptly(() -> Sender.on(connection, Style.OPENWIRE_ASYNC, name).sendText("passing"));
        expectIn(name, "passing");
        assertDepthStays(other, 1);
        expectIn(queue, "filler", "output");
        awaitDepth(other, 0);
    }

    @Test
    void otherAmqpLinksPassABlockedSend() throws Exception {
        fill(queue, FOR_EVER);
        AmqpClient client = amqp();
        presettle(client, client.sender(queue), "blocked", null);
        client.send(client.sender(other), new AmqpValue("passing"));
        client.flow(client.receiver(other), 0, 1, false);
        client.settle(client.receive(), Accepted.getInstance());
        awaitDepth(other, 0);
        assertEquals(1, nodes.depth(queue));
        expectIn(queue, "filler", "blocked");
    }

    @Test
    void aStompClientConsumesTheQueueThatBlocksItsSends() throws Exception {
        fill(queue, FOR_EVER);
        StompClient client = stomp();
        client.write("SEND", "before the subscription", toQueue);
        client.write("SUBSCRIBE", "", "id:s", "ack:client", toQueue);
        client.expectMessage("filler");
        String ack = client.expectMessage("before the subscription").get("ack");
        client.write("SEND", "before the acknowledgement", toQueue);
        client.write("ACK", "", "id:" + ack);
        client.expectMessage("before the acknowledgement");
        awaitDepth(queue, 1);
    }

    @Test
    void anOpenWireSessionConsumesTheQueueThatBlocksItsSends() throws Exception {
        fill(queue, FOR_EVER);
        Session session =
                connect("openwire", "useAsyncSend=true").createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageProducer producer = session.createProducer(session.createQueue(queue));
        promptly(() -> {
            producer.send(session.createTextMessage("before the subscription"));
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            assertEquals("filler", consumer.receive().getBody(String.class));
            Message second = consumer.receive();
            assertEquals("before the subscription", second.getBody(String.class));
            producer.send(session.createTextMessage("before the acknowledgement"));
            second.acknowledge();
            assertEquals("before the acknowledgement", consumer.receive().getBody(String.class));
        });
        awaitDepth(queue, 1);
    }
}
