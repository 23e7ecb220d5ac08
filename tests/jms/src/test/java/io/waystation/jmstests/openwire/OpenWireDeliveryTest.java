package io.waystation.jmstests.openwire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.TestXid;
import io.waystation.system.drill.QueuePlugins;

import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;

import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests acknowledgements, prefetch, redelivery and transactions. */
class OpenWireDeliveryTest extends OpenWireFixture {
    @ParameterizedTest
    @CsvSource({
        "1, ''",
        "1, jms.optimizeAcknowledge=true",
        "2, ''",
        "3, ''",
        "4, ''",
        "0, ''",
        "0, jms.transactedIndividualAck=true"
    })
    void everyModeReceivesMoreThanItsPrefetchBeforeItAcknowledges(int mode, String option)
            throws Exception {
        send(queue, numbers(0, 50));
        try (Connection own =
                connect("jms.prefetchPolicy.all=4" + (option.isEmpty() ? "" : "&" + option))) {
            Session receiver = own.createSession(mode == Session.SESSION_TRANSACTED, mode);
            MessageConsumer consumer = receiver.createConsumer(queue);
            List<Message> received = new ArrayList<>();
            for (String expected : numbers(0, 50)) {
                received.add(next(consumer));
                assertEquals(expected, text(received.getLast()));
            }
            for (Message message : received) {
                message.acknowledge();
            }
            if (receiver.getTransacted()) {
                receiver.commit();
            }
        }
        expectInQueue();
        assertNull(problems.poll());
    }

    @Test
    void pullsThatHaveTimedOutTakeNothingLater() throws Exception {
        MessageConsumer idle =
                connect("jms.prefetchPolicy.all=0")
                        .createSession(false, Session.AUTO_ACKNOWLEDGE)
                        .createConsumer(queue);
        for (int i = 0; i < 6; i++) {
            assertNull(idle.receive(10));
        }
        send(queue, "a", "b", "c");
        expectInQueue("a", "b", "c");
        send(queue, "d");
        assertEquals("d", text(idle.receive()));
    }

    @Test
    void afterACloseOnlyTheReceivedMessageIsRedelivered() throws Exception {
        send(queue, "a", "b", "c");
        try (Session receiver = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE)) {
            expect(receiver.createConsumer(queue), "a");
        }
        MessageConsumer consumer = session.createConsumer(queue);
        for (String expected : List.of("a true", "b false", "c false")) {
            Message message = next(consumer);
            assertEquals(expected, text(message) + " " + message.getJMSRedelivered());
        }
    }

    @Test
    void closingASessionDoesNotUseUpTheDeliveriesThatAnotherConsumerHasPrefetched()
            throws Exception {
        classicDiffers("counts the prefetched messages as delivered");
        Queue busy = session.createQueue(name + ".BUSY");
        send(queue, "waiting");
        for (int run = 0; run < 4; run++) {
            try (Session worker = connection.createSession(false, Session.AUTO_ACKNOWLEDGE)) {
                awaitPrefetched(worker.createConsumer(queue), 1);
                send(busy, "work");
                expect(worker.createConsumer(busy), "work");
            }
        }
        assertEquals(2, next(session.createConsumer(queue)).getIntProperty("JMSXDeliveryCount"));
    }

    /**
     * The client takes three of four messages, but the range between its first and its last has the
     * fourth.
     */
    @ParameterizedTest
    @CsvSource({"4499, false, 1", "4949, true, 2"})
    void aClientThatSortsByPriorityDoesNotAcknowledgeWhatItHasSkipped(
            String priorities, boolean startsEarly, String skipped) throws Exception {
        classicDiffers("may accept the range");
        try (Connection own = connect("jms.messagePrioritySupported=true")) {
            MessageConsumer consumer =
                    own.createSession(false, Session.CLIENT_ACKNOWLEDGE).createConsumer(queue);
            MessageProducer producer = session.createProducer(queue);
            int taken = 0;
            for (int i = 0; i < 4; i++) {
                producer.setPriority(priorities.charAt(i) - '0');
                producer.send(session.createTextMessage(Integer.toString(i)));
                awaitPrefetched(consumer, i + 1 - taken);
                if (startsEarly && i == 1) {
                    expect(consumer, "1", "0");
                    taken = 2;
                }
            }
            if (taken == 0) {
                expect(consumer, "2", "3");
            }
            next(consumer).acknowledge();
        }
        List<String> left = new ArrayList<>();
        for (Object message :
                Collections.list((Enumeration<?>) session.createBrowser(queue).getEnumeration())) {
            left.add(text((Message) message));
        }
        assertTrue(left.contains(skipped), left::toString);
    }

    @Test
    void aRangeWithMoreMessagesThanTheClientHasCountedIsNotAcknowledged() throws Exception {
        classicDiffers("may accept the range");
        send(queue, "first", "skipped");
        try (Connection own = connect("jms.messagePrioritySupported=true")) {
            MessageConsumer consumer =
                    own.createSession(false, Session.CLIENT_ACKNOWLEDGE).createConsumer(queue);
            expect(consumer, "first");
            session.createProducer(queue)
                    .send(session.createMessage(), DeliveryMode.PERSISTENT, 9, 0);
            awaitPrefetched(consumer, 2);
            next(consumer).acknowledge();
        }
        expectInQueue("skipped");
    }

    @Test
    void aMessageWithALowerPriorityStaysAlthoughTheCountMatchesTheRange() throws Exception {
        classicDiffers("loses the message");
        send(queue, "A");
        try (Connection own = connect("jms.messagePrioritySupported=true")) {
            MessageConsumer consumer =
                    own.createSession(false, Session.CLIENT_ACKNOWLEDGE).createConsumer(queue);
            expect(consumer, "A");
            MessageProducer producer = session.createProducer(queue);
            int prefetched = 0;
            for (String text : List.of("B1", "C4", "D9")) {
                producer.setPriority(text.charAt(1) - '0');
                producer.send(session.createTextMessage(text));
                awaitPrefetched(consumer, ++prefetched);
            }
            expect(consumer, "D9");
            next(consumer).acknowledge();
        }
        expectInQueue("D9", "B1");
    }

    /** Outside a transaction, the client does not say that D has failed. */
    @ParameterizedTest
    @CsvSource({"0, B1", "2, D9 B1"})
    void aClientThatGivesUpDoesNotRejectWhatItHasSkipped(int mode, String left) throws Exception {
        classicDiffers("rejects the range");
        try (Connection own =
                connect(
                        "jms.messagePrioritySupported=true&jms.redeliveryPolicy.maximumRedeliveries=0")) {
            Session worker = own.createSession(mode);
            MessageConsumer consumer = worker.createConsumer(queue);
            sendWithPriorities("A4", "B1", "C4");
            awaitPrefetched(consumer, 3);
            expect(consumer, "A4");
            sendWithPriorities("D9");
            awaitPrefetched(consumer, 3);
            expect(consumer, "D9");
            String id = next(consumer).getJMSMessageID();
            if (worker.getTransacted()) {
                worker.rollback();
            } else {
                worker.recover();
            }
            assertEquals("C4", text(deadLetter(id)));
        }
        expectInQueue(left.split(" ", -1));
    }

    @Test
    void aClientThatDoesNotSortRejectsAllThatItHasReceived() throws Exception {
        try (Connection own = connect("jms.redeliveryPolicy.maximumRedeliveries=0")) {
            Session worker = own.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = worker.createConsumer(queue);
            int prefetched = 0;
            for (String text : List.of("A4", "B1", "C4", "D9")) {
                sendWithPriorities(text);
                awaitPrefetched(consumer, ++prefetched);
            }
            expect(consumer, "A4", "B1", "C4", "D9");
            worker.rollback();
        }
        expectInQueue();
    }

    /** Sends texts whose second character is their priority. */
    private void sendWithPriorities(String... texts) throws JMSException {
        MessageProducer producer = session.createProducer(queue);
        for (String text : texts) {
            producer.setPriority(text.charAt(1) - '0');
            producer.send(session.createTextMessage(text));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theClientGivesUpAfterSevenDeliveries(boolean keepsConsumer) throws Exception {
        send(queue, "poison", "next");
        Session receiver = connect(NO_DELAY).createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = receiver.createConsumer(queue);
        String id = null;
        for (int count = 1; count <= 7; count++) {
            Message message = next(consumer);
            assertEquals(
                    "poison " + count,
                    text(message) + " " + message.getIntProperty("JMSXDeliveryCount"));
            id = message.getJMSMessageID();
            receiver.rollback();
            if (!keepsConsumer) {
                consumer.close();
                consumer = receiver.createConsumer(queue);
            }
        }
        expect(consumer, "next");
        Message letter = deadLetter(id);
        classicDiffers("has other properties");
        assertEquals(7, letter.getIntProperty("JMS_WaystationDeliveries"));
        assertTrue(
                letter.getStringProperty("JMS_WaystationDetail")
                        .contains("exceeds redelivery policy limit"));
    }

    @Test
    void aTransactionForwardsAllOrNothing() throws Exception {
        Queue source = session.createQueue(name + ".IN");
        send(source, numbers(0, 150));
        Session worker = connect(NO_DELAY).createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = worker.createConsumer(source);
        MessageProducer producer = worker.createProducer(queue);
        for (boolean commits : List.of(false, true)) {
            for (int i = 0; i < 150; i++) {
                Message copy = worker.createTextMessage(text(next(consumer)));
                copy.setStringProperty("padding", "p".repeat(1_000));
                producer.send(copy);
            }
            if (commits) {
                worker.commit();
            } else {
                worker.rollback();
                expectInQueue();
            }
        }
        expectInQueue(numbers(0, 150));
    }

    @Test
    void aRefusedSendFailsTheCommit() throws Exception {
        classicDiffers("accepts the property");
        Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
        MessageProducer producer = sender.createProducer(queue);
        producer.send(sender.createTextMessage("a"));
        Message refused = sender.createMessage();
        refused.setStringProperty("AMQ_SCHEDULED_CRON", "* * * * *");
        producer.send(refused);
        assertThrows(TransactionRolledBackException.class, sender::commit);
        expectInQueue();
    }

    @Test
    void aMessageThatCannotBeConvertedFailsTheCommit() throws Exception {
        classicDiffers("accepts the property");
        Session sender = connection.createSession(true, Session.SESSION_TRANSACTED);
        Message refused = sender.createMessage();
        refused.setObjectProperty("nested", List.of("a"));
        sender.createProducer(queue).send(refused);
        assertThrows(TransactionRolledBackException.class, sender::commit);
    }

    @Test
    void theFirstSendsOfTwoProducersOfASessionAreNoReplay() throws Exception {
        session.createProducer(queue).send(session.createTextMessage("a"));
        session.createProducer(queue).send(session.createTextMessage("b"));
        expectInQueue("a", "b");
    }

    @Test
    void asynchronousSendsPassASmallWindowAndAreStoredBeforeTheCloseReturns() throws Exception {
        try (Connection own = connect("jms.useAsyncSend=true&jms.producerWindowSize=20000")) {
            Session sender = own.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = sender.createProducer(queue);
            for (String text : numbers(0, 1_000)) {
                producer.send(sender.createTextMessage(text));
            }
        }
        expect(session.createConsumer(queue), numbers(0, 1_000));
    }

    @Test
    void aFullQueueHoldsBackOnlyItsSession() throws Exception {
        classicDiffers("has other policies");
        QueuePlugins.shared()
                .cluster()
                .command("n1", "jms", "put-policy", name, "messagesMax=2", "blockTimeoutMs=60000");
        Session blocked = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = blocked.createProducer(queue);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        for (String text : numbers(0, 10)) {
            producer.send(blocked.createTextMessage(text));
        }
        session.createProducer(session.createQueue(name + ".OTHER")).send(session.createMessage());
        expectInQueue(numbers(0, 10));
        assertNull(problems.poll());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRolledBackBranchIsRedeliveredOnceToItsOpenConsumer(boolean isPrepared) throws Exception {
        send(queue, "a", "b");
        XASession worker = xaSession();
        XAResource resource = worker.getXAResource();
        MessageConsumer consumer = worker.createConsumer(queue);
        Xid first = new TestXid();
        resource.start(first, XAResource.TMNOFLAGS);
        expect(consumer, "a");
        resource.end(first, XAResource.TMSUCCESS);
        if (isPrepared) {
            resource.prepare(first);
        }
        resource.rollback(first);
        send(queue, "c");
        Xid second = new TestXid();
        resource.start(second, XAResource.TMNOFLAGS);
        expect(consumer, "a", "b", "c");
        resource.end(second, XAResource.TMSUCCESS);
        resource.commit(second, true);
        consumer.close();
        expectInQueue();
        assertNull(problems.poll());
    }

    /**
     * After a failed end, the client would never roll its consumer back, and the next branch would
     * acknowledge the message.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBranchWithARefusedSendReturnsWhatItHasReceived(boolean isPrepared) throws Exception {
        classicDiffers("accepts the property");
        send(queue, "a", "b");
        XASession worker = xaSession();
        XAResource resource = worker.getXAResource();
        MessageConsumer consumer = worker.createConsumer(queue);
        Xid first = new TestXid();
        resource.start(first, XAResource.TMNOFLAGS);
        expect(consumer, "a");
        Message refused = worker.createMessage();
        refused.setStringProperty("AMQ_SCHEDULED_CRON", "* * * * *");
        worker.createProducer(queue).send(refused);
        resource.end(first, XAResource.TMSUCCESS);
        if (isPrepared) {
            XAException refusal = assertThrows(XAException.class, () -> resource.prepare(first));
            assertEquals(XAException.XA_RBROLLBACK, refusal.errorCode);
            assertTrue(refusal.getMessage().contains("AMQ_SCHEDULED_CRON"), refusal::getMessage);
        } else {
            resource.rollback(first);
        }
        Xid second = new TestXid();
        resource.start(second, XAResource.TMNOFLAGS);
        expect(consumer, "a");
        resource.end(second, XAResource.TMSUCCESS);
        resource.commit(second, true);
        consumer.close();
        expectInQueue("b");
    }

    /** The broker forgets a branch that has timed out, like this one. */
    @Test
    void theRollbackOfABranchThatTheBrokerHasForgottenSucceeds() throws Exception {
        classicDiffers("has no timeout");
        XAResource resource = xaSession().getXAResource();
        Xid xid = new TestXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        resource.end(xid, XAResource.TMSUCCESS);
        xaSession().getXAResource().rollback(xid);
        resource.rollback(xid);
        assertEquals(
                XAException.XAER_NOTA,
                assertThrows(XAException.class, () -> resource.rollback(new TestXid())).errorCode);
    }

    @Test
    void anotherConnectionRecoversAndCommitsAPreparedBranch() throws Exception {
        Xid xid = new TestXid();
        try (XAConnection own = new ActiveMQXAConnectionFactory(url("")).createXAConnection()) {
            XASession worker = own.createXASession();
            worker.getXAResource().start(xid, XAResource.TMNOFLAGS);
            worker.createProducer(queue).send(worker.createTextMessage("prepared"));
            worker.getXAResource().end(xid, XAResource.TMSUCCESS);
            worker.getXAResource().prepare(xid);
        }
        expectInQueue();
        XAResource recovery = xaSession().getXAResource();
        Xid found =
                Stream.of(recovery.recover(XAResource.TMSTARTRSCAN))
                        .filter(each ->
                                Arrays.equals(
                                        each.getGlobalTransactionId(),
                                        xid.getGlobalTransactionId()))
                        .findFirst()
                        .orElseThrow();
        recovery.commit(found, false);
        expectInQueue("prepared");
        assertEquals(
                XAException.XAER_NOTA,
                assertThrows(XAException.class, () -> recovery.commit(new TestXid(), false))
                        .errorCode);
    }

    private XASession xaSession() throws Exception {
        XAConnection own =
                closeLater(new ActiveMQXAConnectionFactory(url(NO_DELAY)).createXAConnection());
        own.setExceptionListener(problems::add);
        own.start();
        return own.createXASession();
    }
}
