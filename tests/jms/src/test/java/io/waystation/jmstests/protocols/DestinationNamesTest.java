package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.QueuePlugins;

import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Tests that OpenWire, AMQP and STOMP read and refuse the same names. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class DestinationNamesTest {
    private static final long WAIT_MS = 20_000;

    private final String name = "NAMES." + UUID.randomUUID();
    @AutoClose private Connection openWire;
    @AutoClose private Connection amqp;

    @BeforeEach
    void connect() throws JMSException {
        openWire = connect("openwire");
        amqp = connect("amqp");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic | ActiveMQ.Advisory.Connection | ActiveMQ.Advisory.Connection is not"
                        + " supported",
                "queue | ActiveMQ.Statistics.Broker | ActiveMQ.Statistics.Broker is not supported",
                "topic | A,ActiveMQ.Scheduler.Management | Scheduler.Management is not supported",
                "queue | A,topic://B | only a producer can combine queues with topics",
                "topic | A?consumer.retroactive=true | consumer.retroactive is not supported"
            })
    void allRefuseTheSameConsumers(String kind, String source, String error) throws Exception {
        for (Connection connection : List.of(openWire, amqp)) {
            Session session = connection.createSession();
            Destination destination = destination(session, kind, source);
            expect(
                    error,
                    assertThrows(JMSException.class, () -> session.createConsumer(destination)));
        }
        expectStompError(error, "SUBSCRIBE", "id:s", "destination:/" + kind + "/" + source);
    }

    @ParameterizedTest
    @CsvSource({
        "ActiveMQ.Statistics.Subscription, note, Statistics.Subscription is not supported",
        "A.*, note, cannot be sent to a wildcard",
        "A, AMQ_SCHEDULED_CRON, AMQ_SCHEDULED_CRON is not supported",
        "A, AMQ_SCHEDULED_REPEAT, AMQ_SCHEDULED_REPEAT is not supported",
        "A, AMQ_SCHEDULED_PERIOD, AMQ_SCHEDULED_PERIOD is not supported"
    })
    void allRefuseTheSameSends(String queue, String property, String error) throws Exception {
        String value = property.endsWith("CRON") ? "0 * * * *" : "5";
        for (Connection connection : List.of(openWire, amqp)) {
            Session session = connection.createSession();
            Message message = session.createMessage();
            message.setStringProperty(property, value);
            expect(
                    error,
                    assertThrows(
                            JMSException.class,
                            () ->
                                    session.createProducer(session.createQueue(queue))
                                            .send(message)));
        }
        expectStompError(error, "SEND", "destination:/queue/" + queue, property + ":" + value);
    }

    /** ActiveMQ's client reads the options itself. */
    @ParameterizedTest
    @CsvSource({
        "consumer.ring=1, consumer.ring is not supported",
        "consumer.exclusive=yes, consumer.exclusive has an invalid value",
        "consumer.priority=128, consumer.priority has an invalid value",
        "consumer.selector=%, consumer.selector has an invalid value"
    })
    void aBadOptionIsRefusedByName(String option, String error) throws Exception {
        Session session = amqp.createSession();
        Destination queue = session.createQueue(name + "?" + option);
        expect(error, assertThrows(JMSException.class, () -> session.createConsumer(queue)));
        expect(error, assertThrows(JMSException.class, () -> session.createProducer(queue)));
        for (String command : List.of("SUBSCRIBE", "SEND")) {
            expectStompError(error, command, "id:s", "destination:/queue/" + name + "?" + option);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"openwire", "amqp", "stomp"})
    void aSendReachesEachQueueAndTopicOfAListOnce(String protocol) throws Exception {
        Session session = openWire.createSession();
        List<MessageConsumer> consumers =
                List.of(
                        session.createConsumer(session.createQueue(name + ".A")),
                        session.createConsumer(session.createQueue(name + ".B")),
                        session.createConsumer(session.createTopic(name + ".C")));
        String list =
                "%1$s.A, %1$s.B,topic://%1$s.C,%1$s.A?consumer.prefetchSize=1".formatted(name);
        if (protocol.equals("stomp")) {
            try (StompClient client = stomp()) {
                client.send("/queue/" + list.replace("topic://", "/topic/"), "first", "second");
            }
        } else {
            send(protocol.equals("amqp") ? amqp : openWire, list, "first", "second");
        }
        for (MessageConsumer consumer : consumers) {
            assertEquals(List.of("first", "second"), List.of(next(consumer), next(consumer)));
        }
    }

    @Test
    void anAmqpConsumerReadsAListWithASelector() throws Exception {
        send(amqp, name + ".A", "other", "a");
        send(amqp, name + ".B", "b");
        Session session = amqp.createSession();
        MessageConsumer consumer =
                session.createConsumer(
                        session.createQueue(
                                name + ".A, " + name + ".B?consumer.selector=text%3C%3E'other'"));
        assertEquals(Set.of("a", "b"), Set.copyOf(List.of(next(consumer), next(consumer))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer.exclusive=true", "consumer.priority=5"})
    void anAmqpConsumerMayTakePrecedence(String option) throws Exception {
        Session session = amqp.createSession();
        MessageConsumer plain = session.createConsumer(session.createQueue(name));
        MessageConsumer preferred =
                session.createConsumer(session.createQueue(name + "?" + option));
        // The response to this attach follows the credit of both consumers.
        send(amqp, name, "0", "1");
        assertEquals(List.of("0", "1"), List.of(next(preferred), next(preferred)));
        assertNull(plain.receiveNoWait());
    }

    @Test
    void anAmqpConsumerMayExcludeItsOwnMessages() throws Exception {
        Session session = amqp.createSession();
        MessageConsumer consumer =
                session.createConsumer(session.createTopic(name + "?consumer.noLocal=true"));
        for (Connection connection : List.of(amqp, openWire)) {
            Session sender = connection.createSession();
            sender.createProducer(sender.createTopic(name))
                    .send(sender.createTextMessage(connection.equals(amqp) ? "own" : "foreign"));
        }
        assertEquals("foreign", next(consumer));
    }

    /** A consumer that retries to the topic would give the other applications a second copy. */
    @Test
    void theMessageOfAVirtualTopicNamesItsQueue() throws Exception {
        String queue = "Consumer.A.VirtualTopic." + name;
        Session session = amqp.createSession();
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
        try (StompClient client = stomp()) {
            client.confirm(
                    "SUBSCRIBE", "", "id:s", "destination:/queue/Consumer.B.VirtualTopic." + name);
            client.write("SEND", "m", "destination:/topic/VirtualTopic." + name);
            StompClient.Frame frame = client.expectMessage("m");
            assertEquals("/queue/Consumer.B.VirtualTopic." + name, frame.get("destination"));
            assertEquals("/topic/VirtualTopic." + name, frame.get("original-destination"));
        }
        assertEquals(session.createQueue(queue), consumer.receive(WAIT_MS).getJMSDestination());
    }

    private static Connection connect(String protocol) throws JMSException {
        Connection connection =
                Clients.factory(protocol, "127.0.0.1:" + QueuePlugins.shared().port(protocol))
                        .createConnection();
        connection.start();
        return connection;
    }

    private static StompClient stomp() throws IOException {
        return StompClient.connect(QueuePlugins.shared().port("stomp"), "1.2");
    }

    private static Destination destination(Session session, String kind, String text)
            throws JMSException {
        return kind.equals("queue") ? session.createQueue(text) : session.createTopic(text);
    }

    private static void send(Connection connection, String queue, String... texts)
            throws JMSException {
        try (Session session = connection.createSession()) {
            for (String text : texts) {
                Message message = session.createTextMessage(text);
                message.setStringProperty("text", text);
                session.createProducer(session.createQueue(queue)).send(message);
            }
        }
    }

    private static String next(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(WAIT_MS);
        return message == null ? "nothing" : message.getBody(String.class);
    }

    private static void expect(String error, JMSException refusal) {
        assertTrue(refusal.getMessage().contains(error), refusal::toString);
    }

    private static void expectStompError(String error, String command, String... headers)
            throws IOException {
        try (StompClient client = stomp()) {
            client.write(command + "\nreceipt:r", "", headers);
            client.expectError(error);
        }
    }
}
