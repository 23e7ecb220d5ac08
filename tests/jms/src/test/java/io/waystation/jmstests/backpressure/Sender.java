package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnection;

import java.io.IOException;
import java.net.Socket;
import java.util.List;

/**
 * An application that sends texts to a queue. Each text is a label and its padding. Not
 * thread-safe.
 */
sealed interface Sender extends AutoCloseable {

    /** A send that the node has refused because its destination is full. */
    final class Refused extends Exception {
        Refused(String reason) {
            super(reason);
        }
    }

    static Sender open(Nodes nodes, Style style, String queue) throws Exception {
        return style.protocol.equals("stomp")
                ? new Stomp(
                        nodes.stomp(), style.isHeard(), "/queue/" + queue.replace(",", ",/queue/"))
                : on(nodes.connect(style.protocol, style.options()), style, queue);
    }

    /** Opens a sender with a session of its own. */
    static Sender on(Connection connection, Style style, String queue) throws JMSException {
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(session.createQueue(queue));
        producer.setDeliveryMode(style.deliveryMode());
        return new Jms(connection, session, producer);
    }

    void sendText(String text) throws Exception;

    default void send(String label, int bytes) throws Exception {
        sendText(label + " ".repeat(Math.max(0, bytes - label.length())));
    }

    default void send(List<String> labels, int bytes) throws Exception {
        for (String label : labels) {
            send(label, bytes);
        }
    }

    /** Closes the connection as its protocol says, and waits for the response. */
    void leave() throws Exception;

    /**
     * Ends the stream after the last send, as a program does that exits. Qpid JMS can only leave.
     */
    void hangUp() throws Exception;

    /** Releases the connection without waiting for the node. */
    @Override
    void close() throws IOException;

    record Jms(Connection connection, Session session, MessageProducer producer) implements Sender {
        @Override
        public void sendText(String text) throws JMSException, Refused {
            try {
                producer.send(session.createTextMessage(text));
            } catch (ResourceAllocationException e) {
                if (e.getMessage().contains("full")) {
                    throw new Refused(e.getMessage());
                }
                throw e;
            }
        }

        @Override
        public void leave() throws JMSException {
            connection.close();
        }

        @Override
        public void hangUp() throws IOException, JMSException {
            if (connection instanceof ActiveMQConnection activeMq) {
                activeMq.getTransport().narrow(Socket.class).shutdownOutput();
            } else {
                leave();
            }
        }

        @Override
        public void close() {
            Background.close(connection);
        }
    }

    record Stomp(StompClient client, boolean wantsReceipts, String destination) implements Sender {
        @Override
        public void sendText(String text) throws IOException, Refused {
            client.write(
                    wantsReceipts ? "SEND\nreceipt:r" : "SEND", text, "destination:" + destination);
            if (wantsReceipts) {
                awaitReceipt();
            }
        }

        @Override
        public void leave() throws IOException, Refused {
            client.write("DISCONNECT", "", "receipt:r");
            awaitReceipt();
        }

        private void awaitReceipt() throws IOException, Refused {
            client.socket.setSoTimeout(0);
            StompClient.Frame frame = client.read();
            if (frame.body().contains("full")) {
                throw new Refused(frame.body());
            }
            assertEquals("RECEIPT", frame.command(), frame::toString);
        }

        @Override
        public void hangUp() throws IOException {
            client.socket.shutdownOutput();
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }
}
