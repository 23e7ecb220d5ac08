package io.waystation.jmstests.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.jms.CompletionListener;
import javax.jms.DeliveryMode;
import javax.jms.Destination;
import javax.jms.IllegalStateException;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageProducer;
import javax.jms.Session;

/** Tests send options and asynchronous sends (JMS 2.0, chapter 7). */
class SendingTest extends SpecFixture {
    @Test
    void higherPrioritiesComeFirst() throws Exception {
        MessageProducer producer = session.createProducer(queue);
        for (int priority : new int[] {0, 9, 4}) {
            producer.setPriority(priority);
            producer.send(session.createTextMessage("p" + priority));
        }
        expectInQueue("p9", "p4", "p0");
    }

    @Test
    void honorsDeliveryDelayAndExpiration() throws Exception {
        MessageProducer producer = session.createProducer(queue);
        producer.send(session.createTextMessage("expires"), DeliveryMode.PERSISTENT, 4, 1);
        long before = System.currentTimeMillis();
        producer.setDeliveryDelay(300);
        producer.send(session.createTextMessage("delayed"), DeliveryMode.PERSISTENT, 5, 0);
        Message delayed = next(session.createConsumer(queue, "JMSPriority = 5"));
        assertTrue(delayed.getJMSDeliveryTime() >= before + 300);
        assertTrue(System.currentTimeMillis() >= delayed.getJMSDeliveryTime());
        expectInQueue();
    }

    @Test
    void misuseRaisesTheSpecifiedExceptions() throws Exception {
        MessageProducer bound = session.createProducer(queue);
        MessageProducer unbound = session.createProducer(null);
        Message message = session.createMessage();
        assertEachThrows(
                UnsupportedOperationException.class,
                () -> bound.send(topic, message),
                () -> unbound.send(message));
        assertEachThrows(
                InvalidDestinationException.class,
                () -> unbound.send((Destination) null, message),
                () -> session.createConsumer(null),
                () -> session.createBrowser(null));
        assertEachThrows(
                JMSException.class, () -> bound.setPriority(10), () -> bound.setDeliveryMode(0));
        assertThrows(
                IllegalArgumentException.class,
                () -> bound.send(message, (CompletionListener) null));
        expectInQueue();
    }

    @Test
    void asynchronousSendsCompleteInOrderBeforeCloseReturns() throws Exception {
        List<String> completed = new CopyOnWriteArrayList<>();
        MessageProducer producer = session.createProducer(queue);
        for (String text : numbers(0, 3_000)) {
            producer.send(
                    session.createTextMessage(text),
                    onOutcome(sent -> completed.add(text((Message) sent))));
        }
        session.close();
        referenceDiffers("does not complete all sends in order before close returns");
        assertEquals(List.of(numbers(0, 3_000)), completed);
        expectInQueue(numbers(0, 3_000));
    }

    @Test
    void aCompletionListenerMustNotCloseOrCommit() throws Exception {
        referenceDiffers("allows commit and rollback in the classic API");
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = transacted.createProducer(queue);
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        Executable assertions =
                () ->
                        assertEachThrows(
                                IllegalStateException.class,
                                producer::close,
                                transacted::commit,
                                transacted::rollback,
                                transacted::close,
                                connection::close);
        producer.send(
                transacted.createTextMessage("a"), onOutcome(sent -> check(outcome, assertions)));
        assertTrue(outcome.get());
        transacted.commit();
        expectInQueue("a");
    }
}
