package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.release.ProtocolClients.Stomp;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The plugins for OpenWire, AMQP and STOMP, and messages that were sent with each. A client of the
 * same protocol reads one copy of them, and Waystation's JMS client another. Verification consumes
 * the messages.
 *
 * <p>Each protocol has sent a text with headers and a property, and then bytes. OpenWire and AMQP
 * have also sent a map.
 */
record ProtocolData(Deployment nodes) {
    private static final String OPENWIRE = "OPENWIRE";
    private static final String AMQP = "AMQP";
    private static final String STOMP = "STOMP";

    /** The suffixes of the queues with the two copies. */
    private static final String SAME = ".SAME";

    private static final String CONVERTED = ".CONVERTED";

    private static final String TEXT = "订单 4711";
    private static final String BYTES = "raw bytes";
    private static final Map<String, Object> MAP = Map.of("seats", 2, "price", 19.5, "row", "F");
    private static final String REGION = "süd";
    private static final String TYPE = "order";
    private static final String REPLIES = "REPLIES";
    private static final int PRIORITY = 6;
    private static final String CORRELATION = "order-4711";

    /** Qpid JMS sends this as a number, whose type only the stored AMQP sections have. */
    private static final String AMQP_CORRELATION = "ID:AMQP_ULONG:4711";

    private static final List<String> STOMP_HEADERS =
            List.of(
                    "persistent:true",
                    "priority:" + PRIORITY,
                    "correlation-id:" + CORRELATION,
                    "type:" + TYPE,
                    "reply-to:/queue/" + REPLIES,
                    "region:" + REGION);

    /** Installs the plugins at the site of a console. */
    static void install(ConsoleApi api) throws IOException, InterruptedException {
        for (String protocol : QueuePlugins.PROTOCOLS) {
            api.put("/optional-plugins/protocol-" + protocol, Map.of());
        }
    }

    void write(ConsoleApi api) throws Exception {
        ProtocolClients clients = new ProtocolClients(nodes, api);
        try (Connection openWire = clients.openWire();
                Connection amqp = clients.amqp();
                Stomp stomp = clients.stomp()) {
            for (String copy : List.of(SAME, CONVERTED)) {
                send(openWire, OPENWIRE + copy, CORRELATION);
                send(amqp, AMQP + copy, AMQP_CORRELATION);
                send(stomp, STOMP + copy, STOMP_HEADERS, TEXT);
                List<String> headers =
                        List.of("persistent:true", "content-length:" + BYTES.length());
                send(stomp, STOMP + copy, headers, BYTES);
            }
        }
    }

    void verify(ConsoleApi api) throws Exception {
        ProtocolClients clients = new ProtocolClients(nodes, api);
        try (Connection openWire = clients.openWire();
                Connection amqp = clients.amqp();
                Stomp stomp = clients.stomp()) {
            verify(openWire, OPENWIRE + SAME, CORRELATION);
            verify(amqp, AMQP + SAME, AMQP_CORRELATION);
            verify(stomp);
        }
        try (JmsClient client = new JmsClient(nodes);
                javax.jms.JMSContext jms = client.factory().createContext()) {
            for (String protocol : List.of(OPENWIRE, AMQP, STOMP)) {
                verifyConverted(jms, protocol);
            }
        }
    }

    private static void send(Connection connection, String queue, String correlation)
            throws JMSException {
        try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                MessageProducer producer = session.createProducer(session.createQueue(queue))) {
            Message text = session.createTextMessage(TEXT);
            text.setJMSCorrelationID(correlation);
            text.setJMSType(TYPE);
            text.setJMSReplyTo(session.createQueue(REPLIES));
            text.setStringProperty("region", REGION);
            producer.send(text, DeliveryMode.PERSISTENT, PRIORITY, 0);

            BytesMessage bytes = session.createBytesMessage();
            bytes.writeBytes(bytes());
            producer.send(bytes);

            MapMessage map = session.createMapMessage();
            for (Map.Entry<String, Object> entry : MAP.entrySet()) {
                map.setObject(entry.getKey(), entry.getValue());
            }
            producer.send(map);
        }
    }

    private static void send(Stomp stomp, String queue, List<String> headers, String body)
            throws IOException {
        List<String> all = new ArrayList<>(List.of("destination:/queue/" + queue, "receipt:sent"));
        all.addAll(headers);
        stomp.write("SEND", all, body);
        stomp.expect("RECEIPT");
    }

    private static void verify(Connection connection, String queue, String correlation)
            throws JMSException {
        connection.start();
        try (Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
                MessageConsumer consumer = session.createConsumer(session.createQueue(queue))) {
            Message text = receive(consumer);
            assertEquals(TEXT, text.getBody(String.class), queue);
            assertEquals(correlation, text.getJMSCorrelationID(), queue);
            assertEquals(TYPE, text.getJMSType(), queue);
            assertEquals(PRIORITY, text.getJMSPriority(), queue);
            assertEquals(session.createQueue(REPLIES), text.getJMSReplyTo(), queue);
            assertEquals(REGION, text.getStringProperty("region"), queue);
            assertArrayEquals(bytes(), receive(consumer).getBody(byte[].class), queue);
            assertEquals(MAP, receive(consumer).getBody(Map.class), queue);
        }
    }

    private static void verify(Stomp stomp) throws IOException {
        stomp.write("SUBSCRIBE", List.of("id:1", "destination:/queue/" + STOMP + SAME), "");
        Stomp.Frame text = stomp.expect("MESSAGE");
        assertEquals(TEXT, text.body());
        assertTrue(text.headers().containsAll(STOMP_HEADERS), text::toString);
        Stomp.Frame bytes = stomp.expect("MESSAGE");
        assertEquals(BYTES, bytes.body());
        assertTrue(bytes.headers().contains("content-length:" + BYTES.length()), bytes::toString);
    }

    private static void verifyConverted(javax.jms.JMSContext jms, String protocol)
            throws javax.jms.JMSException {
        String queue = protocol + CONVERTED;
        long timeoutMs = Deployment.TIMEOUT.toMillis();
        try (javax.jms.JMSConsumer consumer = jms.createConsumer(jms.createQueue(queue))) {
            javax.jms.Message text = consumer.receive(timeoutMs);
            assertNotNull(text, queue);
            assertEquals(TEXT, text.getBody(String.class), queue);
            assertEquals(TYPE, text.getJMSType(), queue);
            assertEquals(PRIORITY, text.getJMSPriority(), queue);
            assertEquals(jms.createQueue(REPLIES), text.getJMSReplyTo(), queue);
            assertEquals(REGION, text.getStringProperty("region"), queue);
            assertArrayEquals(bytes(), consumer.receiveBody(byte[].class, timeoutMs), queue);
            if (!protocol.equals(STOMP)) {
                assertEquals(MAP, consumer.receiveBody(Map.class, timeoutMs), queue);
            }
        }
    }

    private static Message receive(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(Deployment.TIMEOUT.toMillis());
        assertNotNull(message);
        return message;
    }

    private static byte[] bytes() {
        return BYTES.getBytes(StandardCharsets.UTF_8);
    }
}
