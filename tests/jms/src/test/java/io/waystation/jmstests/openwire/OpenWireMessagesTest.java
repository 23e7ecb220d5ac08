package io.waystation.jmstests.openwire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.QueuePlugins;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;

/** Tests bodies, headers and destinations. */
class OpenWireMessagesTest extends OpenWireFixture {
    private static final String TEXT = "nul \0, é, 中 and \uD83D\uDE00";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "jms.useCompression=true",
                "wireFormat.version=6",
                "wireFormat.version=9",
                "wireFormat.version=10",
                "wireFormat.version=11"
            })
    void everyBodyTypeArrivesUnchanged(String options) throws Exception {
        Connection own = connect(options);
        ((ActiveMQConnection) own).setTrustAllPackages(true);
        Session both = own.createSession(false, Session.AUTO_ACKNOWLEDGE);
        BytesMessage bytes = both.createBytesMessage();
        bytes.writeBytes(new byte[] {1, -2, 3});
        MapMessage map = both.createMapMessage();
        // The client itself garbles NUL and surrogates in a map.
        map.setString("name", "é中".repeat(20_000));
        map.setChar("char", 'é');
        MapMessage nested = both.createMapMessage();
        nested.setObject("list", List.of(1, 2L));
        StreamMessage stream = both.createStreamMessage();
        stream.writeDouble(1.5);
        stream.writeString(null);
        stream.writeObject(new byte[] {7});
        MessageProducer producer = both.createProducer(queue);
        for (Message each :
                List.of(
                        both.createTextMessage(TEXT),
                        both.createTextMessage(),
                        bytes,
                        map,
                        nested,
                        stream,
                        both.createObjectMessage(TEXT),
                        both.createMessage())) {
            producer.send(each);
        }
        MessageConsumer consumer = both.createConsumer(queue);
        expect(consumer, TEXT, null);
        assertArrayEquals(new byte[] {1, -2, 3}, next(consumer).getBody(byte[].class));
        MapMessage entries = (MapMessage) next(consumer);
        assertEquals("é中".repeat(20_000), entries.getString("name"));
        assertEquals('é', entries.getChar("char"));
        assertEquals(List.of(1, 2L), ((MapMessage) next(consumer)).getObject("list"));
        StreamMessage values = (StreamMessage) next(consumer);
        assertEquals(1.5, values.readDouble());
        assertNull(values.readString());
        assertArrayEquals(new byte[] {7}, (byte[]) values.readObject());
        assertEquals(TEXT, ((ObjectMessage) next(consumer)).getObject());
        assertEquals("ActiveMQMessage", next(consumer).getClass().getSimpleName());
    }

    @Test
    void headersAndPropertiesArriveUnchanged() throws Exception {
        Message sent = session.createMessage();
        sent.setJMSCorrelationID("order 7");
        sent.setJMSType("invoice");
        sent.setJMSReplyTo(session.createTopic(name + ".REPLIES"));
        sent.setStringProperty("JMSXGroupID", "group");
        sent.setIntProperty("JMSXGroupSeq", 3);
        sent.setShortProperty("size", (short) 12);
        session.createProducer(queue).send(sent, DeliveryMode.PERSISTENT, 7, 600_000);
        Message received =
                next(
                        session.createConsumer(
                                queue,
                                "size = 12 AND JMSXGroupID = 'group' AND JMSMessageID = '"
                                        + sent.getJMSMessageID()
                                        + "'"));
        assertEquals(headers(sent), headers(received));
        assertFalse(received.getJMSRedelivered());
    }

    @Test
    void messagesPassToAndFromWaystationsClient() throws Exception {
        classicDiffers("has no such client");
        try (javax.jms.JMSContext own =
                new WaystationConnectionFactory(QueuePlugins.shared().cluster().url())
                        .createContext()) {
            javax.jms.Queue same = own.createQueue(name);
            javax.jms.Message sent = own.createTextMessage(TEXT);
            own.createProducer().send(same, sent).send(same, Map.of("n", 1L));
            try (MessageConsumer consumer = session.createConsumer(queue)) {
                Message received = next(consumer);
                assertEquals(
                        List.of(sent.getJMSMessageID(), TEXT),
                        List.of(received.getJMSMessageID(), text(received)));
                assertEquals(1L, ((MapMessage) next(consumer)).getObject("n"));
            }
            send(queue, TEXT);
            assertEquals(TEXT, own.createConsumer(same).receiveBody(String.class, WAIT_MS));
        }
    }

    @Test
    void aMessageThatOpenWireCannotExpressIsDeadLetteredAndTheNextArrives() throws Exception {
        classicDiffers("has no such client");
        try (javax.jms.JMSContext own =
                new WaystationConnectionFactory(QueuePlugins.shared().cluster().url())
                        .createContext()) {
            javax.jms.Message sent = own.createTextMessage("long type");
            sent.setJMSType("t".repeat(70_000));
            own.createProducer()
                    .send(own.createQueue(name), sent)
                    .send(own.createQueue(name), "ordinary");
            expectInQueue("ordinary");
            javax.jms.Message letter =
                    own.createConsumer(
                                    own.createQueue("DLQ"),
                                    "JMSMessageID = '" + sent.getJMSMessageID() + "'")
                            .receive(WAIT_MS);
            assertEquals("REJECTED", letter.getStringProperty("JMS_WaystationReason"));
            assertTrue(
                    letter.getStringProperty("JMS_WaystationDetail")
                            .startsWith("OpenWire cannot express"));
        }
    }

    @Test
    void largeMessagesKeepTheirPlaceAndCanBeBrowsed() throws Exception {
        String[] texts = {
            "a",
            "b".repeat(3_500_000),
            "c",
            "d".repeat(1_100_000),
            "e".repeat(900_000),
            "f".repeat(900_000),
            "g".repeat(900_000)
        };
        send(queue, texts);
        List<String> browsed = new ArrayList<>();
        for (Object each :
                Collections.list((Enumeration<?>) session.createBrowser(queue).getEnumeration())) {
            browsed.add(text((Message) each));
        }
        assertEquals(List.of(texts), browsed);
        expectInQueue(texts);
    }

    @Test
    void aBrowserReadsMoreThanItsPrefetchWithASelector() throws Exception {
        send(queue, numbers(0, 390));
        Session browsing =
                connect("jms.prefetchPolicy.queueBrowserPrefetch=10")
                        .createSession(false, Session.AUTO_ACKNOWLEDGE);
        assertEquals(
                390,
                Collections.list((Enumeration<?>) browsing.createBrowser(queue).getEnumeration())
                        .size());
        assertFalse(
                browsing.createBrowser(queue, "JMSPriority = 9")
                        .getEnumeration()
                        .hasMoreElements());
    }

    @Test
    void compositesWildcardsVirtualTopicsAndDelaysWork() throws Exception {
        MessageConsumer wildcard = session.createConsumer(session.createTopic(name + ".*"));
        MessageConsumer virtual =
                session.createConsumer(session.createQueue("Consumer.a.VirtualTopic." + name));
        send(
                session.createQueue(name + ",topic://" + name + ".A,topic://VirtualTopic." + name),
                "copy");
        expect(wildcard, "copy");
        expect(virtual, "copy");
        Message delayed = session.createTextMessage("delayed");
        delayed.setLongProperty("AMQ_SCHEDULED_DELAY", 300);
        long startMs = System.currentTimeMillis();
        session.createProducer(queue).send(delayed);
        expectInQueue("copy", "delayed");
        assertTrue(System.currentTimeMillis() - startMs >= 300);
    }

    @Test
    void aDurableSubscriptionKeepsMessagesUntilItIsUnsubscribed() throws Exception {
        Topic topic = session.createTopic(name);
        try (Connection first = connect("jms.clientID=" + name)) {
            first.createSession(false, Session.AUTO_ACKNOWLEDGE)
                    .createDurableSubscriber(topic, "s");
            assertThrows(InvalidClientIDException.class, () -> connect("jms.clientID=" + name));
        }
        send(topic, "kept");
        Session second =
                connect("jms.clientID=" + name).createSession(false, Session.AUTO_ACKNOWLEDGE);
        try (MessageConsumer subscriber = second.createDurableSubscriber(topic, "s")) {
            expect(subscriber, "kept");
        }
        second.unsubscribe("s");
        assertThrows(InvalidDestinationException.class, () -> second.unsubscribe("s"));
    }

    @Test
    void aReplyToANewTemporaryQueueArrivesAndADeletedOneIsRefused() throws Exception {
        Session server = connect("").createSession(false, Session.AUTO_ACKNOWLEDGE);
        MessageConsumer requests = server.createConsumer(queue);
        MessageProducer replies = server.createProducer(null);
        for (int i = 0; i < 20; i++) {
            TemporaryQueue own = session.createTemporaryQueue();
            Message request = session.createMessage();
            request.setJMSReplyTo(own);
            session.createProducer(queue).send(request);
            Destination replyTo = next(requests).getJMSReplyTo();
            replies.send(replyTo, server.createTextMessage("reply"));
            try (MessageConsumer consumer = session.createConsumer(own)) {
                expect(consumer, "reply");
            }
            own.delete();
            if (!IS_CLASSIC) {
                assertThrows(
                        InvalidDestinationException.class,
                        () -> replies.send(replyTo, server.createMessage()));
            }
        }
    }

    @Test
    void whatIsNotSupportedIsRefusedByName() throws Exception {
        classicDiffers("supports these");
        assertRefused(
                "advisory",
                () -> session.createConsumer(session.createTopic("ActiveMQ.Advisory.Connection")));
        assertRefused(
                "retroactive",
                () ->
                        session.createConsumer(
                                session.createTopic(name + "?consumer.retroactive=true")));
        assertRefused("wildcard", () -> session.createProducer(session.createTopic(name + ".>")));
        assertRefused(
                "destroyDestination",
                () ->
                        ((ActiveMQConnection) connection)
                                .destroyDestination(new ActiveMQQueue(name + ".>")));
        MessageProducer producer = session.createProducer(queue);
        assertRefused(
                "Blob",
                () ->
                        producer.send(
                                ((ActiveMQSession) session)
                                        .createBlobMessage(URI.create("file:/blob").toURL())));
        Message repeated = session.createMessage();
        repeated.setIntProperty("AMQ_SCHEDULED_REPEAT", 3);
        assertRefused("AMQ_SCHEDULED_REPEAT", () -> producer.send(repeated));
        Message nested = session.createMessage();
        nested.setObjectProperty("list", List.of(1));
        assertRefused("Maps and lists", () -> producer.send(nested));
        expectInQueue();
    }

    private static void assertRefused(String feature, Executable call) {
        String message = assertThrows(JMSException.class, call).getMessage();
        assertTrue(message.contains(feature), message);
    }

    private static List<Object> headers(Message message) throws JMSException {
        return List.of(
                message.getJMSMessageID(),
                message.getJMSDestination(),
                message.getJMSCorrelationID(),
                message.getJMSType(),
                message.getJMSReplyTo(),
                message.getJMSPriority(),
                message.getJMSDeliveryMode(),
                message.getJMSTimestamp(),
                message.getJMSExpiration(),
                message.getStringProperty("JMSXGroupID"),
                message.getIntProperty("JMSXGroupSeq"),
                message.getObjectProperty("size"));
    }
}
