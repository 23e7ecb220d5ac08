package io.waystation.jmstests.spec;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;

import javax.jms.Connection;
import javax.jms.IllegalStateException;
import javax.jms.InvalidClientIDException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.QueueConnection;
import javax.jms.QueueConnectionFactory;
import javax.jms.Session;
import javax.jms.TopicConnection;
import javax.jms.XAConnection;

/** Tests client IDs, and starting, stopping and closing connections (JMS 2.0, chapter 6). */
class ConnectionTest extends SpecFixture {
    @Test
    void aClientIdIsUniqueAndSetFirst() throws Exception {
        Connection first = connectAs(name);
        assertThrows(InvalidClientIDException.class, () -> connectAs(name));
        assertEachThrows(
                IllegalStateException.class,
                () -> first.setClientID("again"),
                () -> connection.setClientID("late"));
        first.close();
        assertEquals(name, connectAs(name).getClientID());
    }

    @Test
    void clientIdCanBeSetAfterStoppingANewConnection() throws Exception {
        Connection unused = closeLater(factory.createConnection());
        unused.stop();
        unused.setClientID(name);
        assertEquals(name, unused.getClientID());
    }

    @Test
    void anOrdinaryConnectionIsNotAnXaConnection() {
        assertFalse(connection instanceof XAConnection);
    }

    @Test
    void aListenerCannotBeSetDuringAReceive() throws Exception {
        MessageConsumer consumer = session.createConsumer(queue);
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        Thread receiver = Thread.ofPlatform().start(() -> check(outcome, () -> next(consumer)));
        while (receiver.getState() != Thread.State.TIMED_WAITING) {
            assertBlocked(outcome);
        }
        assertThrows(IllegalStateException.class, () -> consumer.setMessageListener(message -> {}));
        send(queue, "a");
        assertTrue(outcome.get());
        consumer.setMessageListener(message -> {});
    }

    @Test
    void aStoppedConnectionSendsButDoesNotDeliver() throws Exception {
        connection.stop();
        MessageConsumer consumer = session.createConsumer(queue);
        send(queue, "a");
        assertNull(consumer.receive(QUIET_MS));
        connection.start();
        expect(consumer, "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "connection", "session", "consumer"})
    void stopAndCloseWaitForTheListener(String target) throws Exception {
        BlockingQueue<Message> entered = new LinkedBlockingQueue<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        MessageConsumer observer = connect(factory).createSession().createConsumer(topic);
        MessageProducer producer = session.createProducer(topic);
        MessageConsumer consumer = session.createConsumer(queue);
        consumer.setMessageListener(message -> {
            entered.add(message);
            release.join();
            runUnchecked(() -> producer.send(message));
        });
        send(queue, "a");
        next(entered);
        Future<?> closing = inBackground(() -> stopOrClose(target, consumer));
        try {
            assertBlocked(closing);
        } finally {
            release.complete(true);
        }
        closing.get();
        expect(observer, "a");
        expect(connect(factory).createSession().createConsumer(queue));
    }

    @ParameterizedTest
    @ValueSource(strings = {"connection", "session", "consumer"})
    void closingEndsABlockedReceive(String target) throws Exception {
        MessageConsumer consumer = session.createConsumer(queue);
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        Thread receiver =
                Thread.ofPlatform()
                        .start(() -> check(outcome, () -> assertNull(consumer.receive())));
        while (receiver.getState() == Thread.State.RUNNABLE) {
            assertBlocked(outcome);
        }
        stopOrClose(target, consumer);
        assertTrue(outcome.get());
    }

    private void stopOrClose(String target, MessageConsumer consumer) throws JMSException {
        switch (target) {
            case "stop" -> connection.stop();
            case "connection" -> connection.close();
            case "session" -> session.close();
            default -> consumer.close();
        }
    }

    @Test
    void aListenerMayCloseOnlyItsConsumer() throws Exception {
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        send(queue, "a", "b");
        MessageConsumer consumer = session.createConsumer(queue);
        consumer.setMessageListener(message ->
                check(
                        outcome,
                        () -> {
                            assertEachThrows(
                                    IllegalStateException.class,
                                    connection::stop,
                                    connection::close,
                                    session::close);
                            consumer.close();
                        }));
        outcome.get();
        session.close();
        referenceDiffers("redelivers the message of a listener that closed its consumer");
        expectInQueue("b");
    }

    @Test
    void closedObjectsRejectEverythingButClose() throws Exception {
        Session client = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageProducer producer = client.createProducer(queue);
        MessageConsumer consumer = client.createConsumer(queue);
        send(queue, "a");
        Message message = next(consumer);
        connection.close();
        assertEachThrows(
                IllegalStateException.class,
                connection::start,
                connection::createSession,
                connection::getClientID,
                connection::getMetaData,
                client::createMessage,
                client::getTransacted,
                client::recover,
                client::createTemporaryQueue,
                () -> client.createConsumer(queue),
                producer::getPriority,
                () -> producer.send(message),
                consumer::receiveNoWait,
                consumer::getMessageSelector,
                message::acknowledge);
        assertAll(producer::close, consumer::close, client::close, connection::close);
        assertEquals("a", text(message));
    }

    @Test
    void domainSpecificSessionsRejectTheOtherDomain() throws Exception {
        QueueConnection queueConnection =
                closeLater(((QueueConnectionFactory) factory).createQueueConnection());
        Session queues = queueConnection.createQueueSession(false, Session.AUTO_ACKNOWLEDGE);
        Session topics =
                ((TopicConnection) connection).createTopicSession(false, Session.AUTO_ACKNOWLEDGE);
        assertEachThrows(
                IllegalStateException.class,
                queues::createTemporaryTopic,
                () -> queues.createTopic("t"),
                () -> queues.createDurableSubscriber(topic, "s"),
                () -> queues.unsubscribe("s"),
                topics::createTemporaryQueue,
                () -> topics.createQueue("q"),
                () -> topics.createBrowser(queue),
                () -> queueConnection.createDurableConnectionConsumer(topic, "s", null, null, 1));
    }
}
