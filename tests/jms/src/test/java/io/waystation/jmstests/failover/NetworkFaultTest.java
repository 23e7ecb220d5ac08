package io.waystation.jmstests.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jmstests.JmsFixture;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.jms.Connection;
import javax.jms.InvalidClientIDException;
import javax.jms.JMSConsumer;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageFormatRuntimeException;
import javax.jms.MessageProducer;
import javax.jms.Session;
import javax.jms.TemporaryQueue;
import javax.jms.TransactionRolledBackException;

/**
 * Tests lost responses, dropped connections and long outages between a client and a running broker.
 */
class NetworkFaultTest extends JmsFixture {
    private final BlockingQueue<JMSException> problems = new LinkedBlockingQueue<>();
    private RelayedBroker broker;

    private Connection connectThroughRelay(String options) throws Exception {
        broker = closeLater(new RelayedBroker());
        Connection relayed = connect(broker.factory(options));
        relayed.setExceptionListener(problems::add);
        return relayed;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSendOrCommitWhoseResponseIsLostTakesEffectOnce(boolean isTransacted) throws Exception {
        Session sender =
                connectThroughRelay("").createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = sender.createProducer(queue);
        broker.relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> sending =
                inBackground(() -> {
                    producer.send(sender.createTextMessage("a"));
                    if (isTransacted) {
                        sender.commit();
                    }
                });
        expectInQueue("a");
        assertFalse(sending.isDone());
        broker.dropSockets();
        sending.get();
        expectInQueue();
        assertNull(problems.poll());
    }

    @Test
    void pipelinedSendsAndDeliveriesKeepTheirOrderAcrossLostSockets() throws Exception {
        Connection relayed = connectThroughRelay("");
        Session sender = relayed.createSession();
        MessageProducer producer = sender.createProducer(queue);
        BlockingQueue<Object> outcomes = new LinkedBlockingQueue<>();
        MessageConsumer consumer = relayed.createSession().createConsumer(queue);
        for (int round = 0; round < 10; round++) {
            for (String text : numbers(40 * round, 40 * round + 40)) {
                producer.send(sender.createTextMessage(text), onOutcome(outcomes::add));
            }
            broker.dropSockets();
            for (String expected : numbers(20 * round, 20 * round + 20)) {
                assertEquals(expected, text(next(consumer)));
            }
        }
        expect(consumer, numbers(200, 400));
        producer.close();
        assertEquals(400, outcomes.stream().filter(Message.class::isInstance).count());
    }

    @Test
    void anExpiredConnectionIsRestoredAndItsTransactionRollsBack() throws Exception {
        Session transacted =
                connectThroughRelay("clientID=" + name).createSession(Session.SESSION_TRANSACTED);
        TemporaryQueue temporary = transacted.createTemporaryQueue();
        MessageConsumer replies = transacted.createConsumer(temporary);
        MessageConsumer consumer = transacted.createConsumer(queue);
        send(queue, "a");
        sendIn(transacted, queue, "result of " + text(next(consumer)));

        broker.relay.hold(TcpRelay.Direction.FORWARD);
        broker.relay.reset();
        expectInQueue("a");
        broker.dropSockets();

        assertThrows(TransactionRolledBackException.class, transacted::commit);
        assertEquals("CONNECTION_EXPIRED", next(problems).getErrorCode());
        assertThrows(InvalidClientIDException.class, () -> connectAs(name));
        send(queue, "b");
        send(temporary, "c");
        expect(consumer, "b");
        expect(replies, "c");
        transacted.commit();
    }

    @Test
    void closingASessionDoesNotWaitForReconnect() throws Exception {
        Session client = connectThroughRelay("").createSession(Session.CLIENT_ACKNOWLEDGE);
        send(queue, "a");
        next(client.createConsumer(queue));
        broker.relay.hold(TcpRelay.Direction.FORWARD);
        broker.relay.reset();
        inBackground(client::close).get(WAIT_MS, TimeUnit.MILLISECONDS);
        broker.dropSockets();
        expectInQueue("a");
    }

    @Test
    void aMessageWhoseAcknowledgementIsInDoubtStillReachesTheApplication() throws Exception {
        broker = closeLater(new RelayedBroker());
        JMSConsumer consumer =
                closeLater(broker.factory("failoverTimeoutMs=200").createContext())
                        .createConsumer(queue);
        send(queue, "a");
        // Receiving with the wrong body type fails and leaves the message in the client's buffer.
        assertThrows(MessageFormatRuntimeException.class, () -> consumer.receiveBody(Long.class));
        broker.relay.hold(TcpRelay.Direction.BACKWARD);
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        Executable receiving = () -> assertEquals("a", consumer.receiveBody(String.class));
        Thread receiver = Thread.ofPlatform().start(() -> check(outcome, receiving));
        do {
            assertBlocked(outcome);
        } while (receiver.getState() != Thread.State.WAITING);
        broker.relay.reset();
        assertTrue(outcome.get());
    }

    @Test
    void unknownOutcomeAfterFailoverTimeoutIsNotReportedAsRollback() throws Exception {
        Connection relayed = connectThroughRelay("failoverTimeoutMs=200");
        MessageConsumer idle = relayed.createSession().createConsumer(topic);
        Future<?> receiving = inBackground(() -> assertThrows(JMSException.class, idle::receive));
        Session transacted = relayed.createSession(Session.SESSION_TRANSACTED);
        sendIn(transacted, queue, "a");
        broker.relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> committing =
                inBackground(() ->
                        assertEquals(
                                JMSException.class,
                                assertThrows(JMSException.class, transacted::commit).getClass()));
        expectInQueue("a");
        broker.relay.reset();
        committing.get();
        receiving.get();
        assertEquals("CONNECTION_FAILED", next(problems).getErrorCode());
        assertThrows(JMSException.class, relayed::createSession);
    }

    @Test
    void consumersResumeAfterAnOutageInWhichCallsHaveTimedOut() throws Exception {
        Connection relayed = connectThroughRelay("callTimeoutMs=200");
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        relayed.createSession()
                .createConsumer(queue)
                .setMessageListener(message -> heard.add(text(message)));
        MessageConsumer subscriber = relayed.createSession().createConsumer(topic);
        Future<?> receiving = inBackground(() -> heard.add(text(subscriber.receive())));
        Session sender = relayed.createSession();
        MessageProducer producer = sender.createProducer(queue);

        broker.interrupt();
        for (int i = 0; i < 2; i++) {
            assertTimesOut(() -> producer.send(sender.createTextMessage("timed out")));
        }
        send(queue, "during");
        assertFalse(receiving.isDone());
        broker.resume();

        assertEquals("during", next(heard));
        producer.send(sender.createTextMessage("after"));
        assertEquals("after", next(heard));
        send(topic, "published");
        assertEquals("published", next(heard));
    }

    /** The broker still has the connection, and would hold the message for as long as it lives. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theInputOfATransactionWhoseEndHasTimedOutIsRedelivered(boolean commits) throws Exception {
        Session transacted =
                connectThroughRelay("callTimeoutMs=200").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);
        send(queue, "a");
        next(consumer);

        broker.interrupt();
        assertTimesOut(commits ? transacted::commit : transacted::rollback);
        broker.resume();

        assertTrue(next(consumer).getJMSRedelivered());
        transacted.commit();
        expect(consumer);
        assertNull(problems.poll());
    }

    private static void assertTimesOut(Executable call) {
        JMSException timeout = assertThrows(JMSException.class, call);
        assertEquals(JMSException.class, timeout.getClass());
        assertEquals("CONNECTION_FAILED", timeout.getErrorCode());
    }
}
