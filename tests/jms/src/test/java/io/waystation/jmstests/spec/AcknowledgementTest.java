package io.waystation.jmstests.spec;

import static io.waystation.jms.error.JmsExceptions.unchecked;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import javax.jms.IllegalStateException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.Session;

/** Tests acknowledgement, redelivery and local transactions (JMS 2.0, chapters 6 and 8). */
class AcknowledgementTest extends SpecFixture {
    @ParameterizedTest
    @ValueSource(ints = {Session.AUTO_ACKNOWLEDGE, Session.DUPS_OK_ACKNOWLEDGE})
    void automaticModesAcknowledgeReceivedMessages(int mode) throws Exception {
        send(queue, numbers(0, 60));
        try (Session receiver = connection.createSession(mode)) {
            MessageConsumer consumer = receiver.createConsumer(queue);
            for (int i = 0; i < 50; i++) {
                next(consumer);
            }
        }
        expectInQueue(numbers(50, 60));
    }

    @Test
    void acknowledgingOneMessageCoversTheSession() throws Exception {
        send(queue, "a", "b", "c");
        try (Session client = connection.createSession(Session.CLIENT_ACKNOWLEDGE)) {
            MessageConsumer consumer = client.createConsumer(queue);
            Message first = next(consumer);
            next(consumer);
            first.acknowledge();
            next(consumer);
        }
        expectInQueue("c");
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, Session.SESSION_TRANSACTED})
    void redeliveryKeepsOrderAndCountsOnlyReceivedMessages(int mode) throws Exception {
        send(queue, numbers(0, 100));
        Session receiver = connection.createSession(mode);
        MessageConsumer consumer = receiver.createConsumer(queue);
        for (int i = 0; i < 50; i++) {
            next(consumer);
        }
        if (receiver.getTransacted()) {
            receiver.rollback();
        } else {
            receiver.recover();
        }
        for (int i = 0; i < 100; i++) {
            Message message = next(consumer);
            assertEquals(Integer.toString(i), text(message));
            assertEquals(i < 50, message.getJMSRedelivered());
            assertEquals(i < 50 ? 2 : 1, deliveryCount(message));
        }
    }

    @Test
    void aFailingListenerGetsTheMessageAgain() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        send(queue, "a", "b");
        session.createConsumer(queue)
                .setMessageListener(message -> {
                    String attempt = text(message) + unchecked(() -> deliveryCount(message));
                    seen.add(attempt);
                    if (attempt.equals("a1")) {
                        throw new IllegalArgumentException("Expected by the test");
                    }
                });
        assertEquals(List.of("a1", "a2", "b1"), List.of(next(seen), next(seen), next(seen)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 2_500})
    void sendsTakeEffectOnlyAtCommit(int count) throws Exception {
        try (Session transacted = connection.createSession(Session.SESSION_TRANSACTED)) {
            sendIn(transacted, queue, numbers(-count, 0));
            transacted.rollback();
            sendIn(transacted, queue, numbers(0, count));
            expectInQueue();
            transacted.commit();
            sendIn(transacted, queue, "rolled back by close");
        }
        expectInQueue(numbers(0, count));
    }

    @Test
    void closingAConsumerLeavesItsMessagesInTheTransaction() throws Exception {
        send(queue, "a");
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        try (MessageConsumer consumer = transacted.createConsumer(queue)) {
            next(consumer);
        }
        expectInQueue();
        transacted.rollback();
        expectInQueue("a");
    }

    @Test
    void operationsOfAnotherModeAreRejected() throws Exception {
        Session transacted = connection.createSession(true, Session.CLIENT_ACKNOWLEDGE);
        assertEquals(Session.SESSION_TRANSACTED, transacted.getAcknowledgeMode());
        assertEachThrows(
                IllegalStateException.class,
                session::commit,
                session::rollback,
                transacted::recover);
    }
}
