package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.QueuePlugins;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import javax.jms.Connection;
import javax.jms.ConnectionFactory;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.MapMessage;
import javax.jms.MessageConsumer;
import javax.jms.Queue;
import javax.jms.Session;
import javax.jms.TextMessage;
import javax.jms.Topic;

/** Tests the clients for {@code javax.jms} with the calls of JMS 1.1. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class OlderClientsTest {
    private static final long WAIT_MS = 30_000;
    private static final String TEXT = "größe \uD83D\uDE00";

    private final String name = "OLDER." + UUID.randomUUID();

    @ParameterizedTest
    @CsvSource({
        "activemq-5.15, org.apache.activemq.ActiveMQConnectionFactory, openwire,"
                + " tcp://%s?jms.useCompression=true",
        "activemq-5.19, org.apache.activemq.ActiveMQConnectionFactory, openwire,"
                + " failover:(tcp://%s)",
        "qpid-1, org.apache.qpid.jms.JmsConnectionFactory, amqp, amqp://%s"
    })
    void aClientWorksUnmodified(String directory, String type, String protocol, String url)
            throws Exception {
        try (URLClassLoader loader =
                loaderOf(directory, type.substring(0, type.lastIndexOf('.')))) {
            Thread.currentThread().setContextClassLoader(loader);
            ConnectionFactory factory =
                    loader.loadClass(type)
                            .asSubclass(ConnectionFactory.class)
                            .getConstructor(String.class)
                            .newInstance(
                                    url.formatted(
                                            "127.0.0.1:" + QueuePlugins.shared().port(protocol)));
            Connection connection = factory.createConnection();
            try {
                connection.setClientID(name);
                connection.start();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED);
                requestAndReply(session);
                subscribe(session);
                assertThrows(
                        InvalidDestinationException.class, () -> session.unsubscribe("unknown"));
            } finally {
                connection.close();
                Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
            }
        }
    }

    private void requestAndReply(Session session) throws JMSException {
        Queue queue = session.createQueue(name);
        Queue replies = session.createTemporaryQueue();
        MapMessage request = session.createMapMessage();
        request.setString("text", "größe");
        request.setIntProperty("size", 7);
        request.setJMSReplyTo(replies);
        session.createProducer(queue).send(request);
        session.commit();
        assertEquals(
                1,
                Collections.list((Enumeration<?>) session.createBrowser(queue).getEnumeration())
                        .size());
        MessageConsumer consumer = session.createConsumer(queue, "size = 7");
        assertFalse(consumer.receive(WAIT_MS).getJMSRedelivered());
        session.rollback();
        MapMessage received = (MapMessage) consumer.receive(WAIT_MS);
        assertTrue(received.getJMSRedelivered());
        assertEquals(request.getJMSMessageID(), received.getJMSMessageID());
        session.createProducer(received.getJMSReplyTo())
                .send(session.createTextMessage(received.getString("text")));
        session.commit();
        assertEquals(
                "größe",
                ((TextMessage) session.createConsumer(replies).receive(WAIT_MS)).getText());
        session.commit();
    }

    private void subscribe(Session session) throws JMSException {
        Topic topic = session.createTopic(name);
        session.createDurableSubscriber(topic, "prices").close();
        session.createProducer(topic).send(session.createTextMessage(TEXT));
        session.commit();
        MessageConsumer subscriber = session.createDurableSubscriber(topic, "prices");
        assertEquals(TEXT, ((TextMessage) subscriber.receive(WAIT_MS)).getText());
        session.commit();
        subscriber.close();
        session.unsubscribe("prices");
    }

    static URLClassLoader loaderOf(String directory, String ownPackage) throws IOException {
        List<URL> jars = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("target/clients", directory))) {
            for (Path jar : files.toList()) {
                jars.add(jar.toUri().toURL());
            }
        }
        ClassLoader withoutCurrentClient =
                new ClassLoader(OlderClientsTest.class.getClassLoader()) {
                    @Override
                    protected Class<?> loadClass(String type, boolean resolve)
                            throws ClassNotFoundException {
                        if (type.startsWith(ownPackage)) {
                            throw new ClassNotFoundException(type);
                        }
                        return super.loadClass(type, resolve);
                    }
                };
        return new URLClassLoader(jars.toArray(URL[]::new), withoutCurrentClient);
    }
}
