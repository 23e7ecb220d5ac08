package io.waystation.jmstests.spec;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.NoSuchElementException;

import javax.jms.Connection;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageListener;
import javax.jms.QueueConnection;
import javax.jms.QueueRequestor;
import javax.jms.QueueSession;
import javax.jms.Session;
import javax.jms.TemporaryQueue;
import javax.jms.TopicConnection;
import javax.jms.TopicRequestor;
import javax.jms.TopicSession;

/** Tests the point-to-point model (JMS 2.0, chapter 4). */
class QueueTest extends SpecFixture {
    @Test
    void closingAConsumerRequeuesPrefetchedMessagesWithoutRedeliveredFlag() throws Exception {
        send(queue, numbers(0, 100));
        try (MessageConsumer first = session.createConsumer(queue)) {
            for (String expected : numbers(0, 50)) {
                assertEquals(expected, text(next(first)));
            }
        }
        MessageConsumer second = session.createConsumer(queue);
        assertFalse(next(second).getJMSRedelivered());
        expect(second, numbers(51, 100));
    }

    @Test
    void consumersCompeteForMessages() throws Exception {
        MessageConsumer first = session.createConsumer(queue);
        MessageConsumer second = connect(factory).createSession().createConsumer(queue);
        assertNull(first.receive(1));
        send(queue, "a", "b", "c");
        assertEquals("a", text(next(second)));
        expect(first, "b", "c");
        expect(second);
    }

    @Test
    void browsingConsumesNothing() throws Exception {
        send(queue, numbers(0, 250));
        Enumeration<?> messages = session.createBrowser(queue).getEnumeration();
        assertEquals(
                List.of(numbers(0, 250)),
                Collections.list(messages).stream()
                        .map(message -> text((Message) message))
                        .toList());
        assertThrows(NoSuchElementException.class, messages.asIterator()::next);
        assertFalse(session.createBrowser(queue, "x = 1").getEnumeration().hasMoreElements());
        expectInQueue(numbers(0, 250));
    }

    @Test
    void anUnreadEnumerationOfAnEmptyQueueSeesLaterMessages() throws Exception {
        Enumeration<?> messages = session.createBrowser(queue).getEnumeration();
        send(queue, "a");
        assertEquals("a", text((Message) messages.nextElement()));
        assertFalse(messages.hasMoreElements());
    }

    @Test
    void aGroupStaysWithOneConsumer() throws Exception {
        for (String text : numbers(0, 3)) {
            Message message = session.createTextMessage(text);
            message.setStringProperty("JMSXGroupID", "group");
            session.createProducer(queue).send(message);
        }
        MessageConsumer owner = session.createConsumer(queue);
        assertEquals("0", text(next(owner)));
        expectInQueue();
        expect(owner, "1", "2");
    }

    @Test
    void onlyTheOwnerConsumesFromATemporaryQueue() throws Exception {
        TemporaryQueue temporary = session.createTemporaryQueue();
        Session other = connect(factory).createSession();
        assertThrows(JMSException.class, () -> other.createConsumer(temporary));
        sendIn(other, temporary, "a");
        try (MessageConsumer consumer = session.createConsumer(temporary)) {
            expect(consumer, "a");
            assertThrows(JMSException.class, temporary::delete);
        }
        temporary.delete();
        assertThrows(JMSException.class, () -> session.createConsumer(temporary));
    }

    @Test
    void temporaryQueueIsDeletedWithItsConnection() throws Exception {
        Connection owner = connect(factory);
        TemporaryQueue temporary = owner.createSession().createTemporaryQueue();
        owner.close();
        referenceDiffers("accepts sends to a deleted temporary queue");
        assertThrows(InvalidDestinationException.class, () -> sendIn(session, temporary, "a"));
    }

    @Test
    void requestorsGetTheirReplies() throws Exception {
        MessageListener responder =
                request ->
                        runUnchecked(() ->
                                sendIn(session, request.getJMSReplyTo(), "re " + text(request)));
        session.createConsumer(queue).setMessageListener(responder);
        session.createConsumer(topic).setMessageListener(responder);
        Connection client = connect(factory);
        QueueSession queues =
                ((QueueConnection) client).createQueueSession(false, Session.AUTO_ACKNOWLEDGE);
        QueueRequestor queueRequestor = new QueueRequestor(queues, queue);
        assertEquals("re a", text(queueRequestor.request(queues.createTextMessage("a"))));
        queueRequestor.close();
        TopicSession topics =
                ((TopicConnection) client).createTopicSession(false, Session.AUTO_ACKNOWLEDGE);
        TopicRequestor topicRequestor = new TopicRequestor(topics, topic);
        assertEquals("re b", text(topicRequestor.request(topics.createTextMessage("b"))));
        topicRequestor.close();
    }
}
