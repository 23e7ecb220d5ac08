package io.waystation.jmstests.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.HashMap;
import java.util.Map;

import javax.jms.Connection;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Session;
import javax.jms.TextMessage;

/** A JMS application on either side of a bridge. Not thread-safe. */
final class Application implements AutoCloseable {
    final Connection connection;
    final Session session;
    final MessageProducer producer;

    private final Map<String, MessageConsumer> consumers = new HashMap<>();

    Application(Connection connection) throws JMSException {
        this.connection = connection;
        session = connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
        producer = session.createProducer(null);
        connection.start();
    }

    void send(String queue, Message message) throws JMSException {
        producer.send(session.createQueue(queue), message);
    }

    void send(String queue, String text) throws JMSException {
        send(queue, session.createTextMessage(text));
    }

    /** Sends the numbers of a range as text, in one transaction. */
    void sendNumbers(String queue, int from, int to) throws JMSException {
        try (Session transacted = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer sender = transacted.createProducer(transacted.createQueue(queue));
            for (int i = from; i < to; i++) {
                sender.send(transacted.createTextMessage(Integer.toString(i)));
            }
            transacted.commit();
        }
    }

    void expectNumbers(String queue, int from, int to) throws JMSException {
        for (int i = from; i < to; i++) {
            assertEquals(Integer.toString(i), text(queue), queue);
        }
    }

    Message receive(String queue) throws JMSException {
        if (!consumers.containsKey(queue)) {
            consumers.put(queue, session.createConsumer(session.createQueue(queue)));
        }
        return receive(consumers.get(queue));
    }

    String text(String queue) throws JMSException {
        return ((TextMessage) receive(queue)).getText();
    }

    static Message receive(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(BridgeAdmin.TIMEOUT.toMillis());
        assertNotNull(message, "No message arrived");
        return message;
    }

    @Override
    public void close() throws JMSException {
        connection.close();
    }
}
