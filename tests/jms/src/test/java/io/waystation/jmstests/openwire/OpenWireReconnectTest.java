package io.waystation.jmstests.openwire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.TcpRelay;
import io.waystation.jmstests.TestXid;
import io.waystation.system.drill.QueuePlugins;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQMessageProducer;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.AsyncCallback;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests a {@code failover:} client whose socket fails. */
class OpenWireReconnectTest extends OpenWireFixture {
    private TcpRelay relay;
    private Connection relayed;

    @BeforeEach
    void connectThroughRelay() throws Exception {
        classicDiffers("without persistence does not detect a replayed send");
        relay = closeLater(new TcpRelay(port()));
        relayed =
                connectTo(
                        "failover:(tcp://127.0.0.1:" + relay.port() + ")?initialReconnectDelay=1");
    }

    @Test
    void aSendWhoseResponseIsLostIsStoredOnce() throws Exception {
        Session sender = relayed.createSession(false, Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = sender.createProducer(queue);
        relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> sending = inBackground(() -> producer.send(sender.createTextMessage("once")));
        expectInQueue("once");
        dropSockets();
        sending.get();
        producer.send(sender.createTextMessage("next"));
        expectInQueue("next");
    }

    @Test
    void trackedSendsAreReplayedOnlyIfTheyWereRefused() throws Exception {
        QueuePlugins.shared().cluster().command("n1", "jms", "put", name, "messagesMax=50");
        Session sender =
                connectTo("failover:(tcp://127.0.0.1:" + relay.port() + ")?trackMessages=true")
                        .createSession(false, Session.AUTO_ACKNOWLEDGE);
        List<MessageProducer> producers =
                List.of(sender.createProducer(queue), sender.createProducer(queue));
        for (int i = 0; i < 50; i++) {
            producers.get(i % 2).send(sender.createTextMessage(Integer.toString(i)));
        }
        MessageProducer first = producers.getFirst();
        assertThrows(JMSException.class, () -> first.send(sender.createTextMessage("refused")));
        expectInQueue(numbers(0, 50));
        first.send(sender.createTextMessage("later"));

        dropSockets();
        first.send(sender.createTextMessage("last"));

        expectInQueue("later", "refused", "last");
    }

    /** With 60 producers, each send has its own, as with Spring's {@code JmsTemplate}. */
    @ParameterizedTest
    @ValueSource(ints = {20, 60})
    void theTrackedSendsOfManyProducersAreStoredOnce(int count) throws Exception {
        Session sender =
                connectTo("failover:(tcp://127.0.0.1:" + relay.port() + ")?trackMessages=true")
                        .createSession(false, Session.AUTO_ACKNOWLEDGE);
        List<MessageProducer> producers = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            if (i < count) {
                producers.add(sender.createProducer(queue));
            }
            producers.get(i % count).send(sender.createTextMessage(Integer.toString(i)));
        }

        dropSockets();
        producers.getFirst().send(sender.createTextMessage("60"));

        expectInQueue(numbers(0, 61));
    }

    @Test
    void sendsWithAnOpenCallbackAreStoredOnce() throws Exception {
        Session sender = relayed.createSession(false, Session.AUTO_ACKNOWLEDGE);
        ActiveMQMessageProducer producer = (ActiveMQMessageProducer) sender.createProducer(queue);
        CountDownLatch open = new CountDownLatch(50);
        AsyncCallback callback =
                new AsyncCallback() {
                    @Override
                    public void onSuccess() {
                        open.countDown();
                    }

                    @Override
                    public void onException(JMSException failure) {
                        problems.add(failure);
                    }
                };
        relay.hold(TcpRelay.Direction.BACKWARD);
        for (String text : numbers(0, 50)) {
            producer.send(sender.createTextMessage(text), callback);
        }
        expectInQueue(numbers(0, 50));

        dropSockets();

        assertTrue(open.await(WAIT_MS, TimeUnit.MILLISECONDS), problems::toString);
        expectInQueue();
    }

    @Test
    void aBranchWhoseCommitIsReplayedTakesEffectOnce() throws Exception {
        XAConnection own =
                closeLater(
                        new ActiveMQXAConnectionFactory(
                                        "failover:(tcp://127.0.0.1:" + relay.port() + ")")
                                .createXAConnection());
        XASession worker = own.createXASession();
        XAResource resource = worker.getXAResource();
        Xid xid = new TestXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        worker.createProducer(queue).send(worker.createTextMessage("once"));
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> committing = inBackground(() -> resource.commit(xid, false));
        expectInQueue("once");
        dropSockets();
        committing.get();
        expectInQueue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReusedXidIsNotTakenForAReplay(boolean isOnePhase) throws Exception {
        Xid xid = new TestXid();
        XASession worker = xaSession(url(""));
        for (String text : numbers(0, 3)) {
            sendIn(worker, xid, XAResource.TMNOFLAGS, text);
            if (!isOnePhase) {
                worker.getXAResource().prepare(xid);
            }
            worker.getXAResource().commit(xid, isOnePhase);
        }

        expectInQueue(numbers(0, 3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anXidThatIsReusedAfterAReconnectIsStoredOrRefused(boolean wasOnePhase) throws Exception {
        Xid xid = new TestXid();
        XASession worker = xaSession("failover:(tcp://127.0.0.1:" + relay.port() + ")");
        XAResource resource = worker.getXAResource();
        sendIn(worker, xid, XAResource.TMNOFLAGS, "first");
        if (!wasOnePhase) {
            resource.prepare(xid);
        }
        resource.commit(xid, wasOnePhase);
        dropSockets();
        awaitReplay(worker);

        sendIn(worker, xid, XAResource.TMNOFLAGS, "second");

        if (wasOnePhase) {
            resource.commit(xid, true);
            expectInQueue("first", "second");
        } else {
            assertThrows(XAException.class, () -> resource.commit(xid, true));
            expectInQueue("first");
        }
    }

    @Test
    void aOnePhaseCommitWhoseResponseIsLostIsNotReplayed() throws Exception {
        Xid xid = new TestXid();
        XASession worker = xaSession("failover:(tcp://127.0.0.1:" + relay.port() + ")");
        sendIn(worker, xid, XAResource.TMNOFLAGS, "once");
        relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> committing = inBackground(() -> worker.getXAResource().commit(xid, true));
        expectInQueue("once");

        dropSockets();

        assertThrows(ExecutionException.class, committing::get);
        awaitReplay(worker);
        expectInQueue();
    }

    /** The client's next acknowledgement also counts what it received on the former socket. */
    @Test
    void aLazyAcknowledgementAfterAReconnectLeavesThePrefetch() throws Exception {
        Connection lazy =
                connectTo(
                        "failover:(tcp://127.0.0.1:%d)?jms.clientID=%s&jms.prefetchPolicy.all=10&jms.checkForDuplicates=false"
                                .formatted(relay.port(), name));
        Session own = lazy.createSession(Session.DUPS_OK_ACKNOWLEDGE);
        Topic topic = own.createTopic(name);
        MessageConsumer first = own.createDurableSubscriber(topic, "lazy");
        send(topic, numbers(0, 10));
        awaitPrefetched(first, 10);
        for (String text : numbers(0, 4)) {
            assertEquals(text, text(next(first)));
        }

        dropSockets();
        awaitPrefetched(first, 10);
        for (String text : numbers(0, 6)) {
            assertEquals(text, text(next(first)));
        }
        first.close();

        MessageConsumer second = own.createDurableSubscriber(topic, "lazy");
        send(topic, "end");
        List<String> left = new ArrayList<>();
        while (!left.contains("end")) {
            left.add(text(next(second)));
        }
        assertTrue(left.containsAll(List.of(numbers(6, 10))), left::toString);
    }

    @Test
    void aPrepareWhoseResponseIsLostSucceeds() throws Exception {
        Xid xid = new TestXid();
        XASession worker = xaSession("failover:(tcp://127.0.0.1:" + relay.port() + ")");
        XAResource observer = xaSession(url("")).getXAResource();
        sendIn(worker, xid, XAResource.TMNOFLAGS, "once");
        relay.hold(TcpRelay.Direction.BACKWARD);
        Future<?> preparing = inBackground(() -> worker.getXAResource().prepare(xid));
        Awaitility.await()
                .until(() ->
                        Arrays.stream(observer.recover(XAResource.TMSTARTRSCAN))
                                .anyMatch(each ->
                                        Arrays.equals(
                                                each.getGlobalTransactionId(),
                                                xid.getGlobalTransactionId())));
        dropSockets();
        preparing.get();
        worker.getXAResource().commit(xid, false);
        expectInQueue("once");
    }

    @Test
    void aConnectionThatHasJoinedABranchDoesNotAddItsSendsTwice() throws Exception {
        Xid xid = new TestXid();
        XASession starter = xaSession(url(""));
        XASession joiner = xaSession("failover:(tcp://127.0.0.1:" + relay.port() + ")");
        sendIn(starter, xid, XAResource.TMNOFLAGS, "first");
        sendIn(joiner, xid, XAResource.TMJOIN, "second");
        dropSockets();
        awaitReplay(joiner);
        assertRolledBack(() -> starter.getXAResource().commit(xid, true));
        expectInQueue();
    }

    @Test
    void aRolledBackBranchIsNotPreparedWithAPartOfItsWorkByASecondReplay() throws Exception {
        Xid xid = new TestXid();
        XASession starter = xaSession("failover:(tcp://127.0.0.1:" + relay.port() + ")");
        XASession joiner = xaSession(url(""));
        sendIn(starter, xid, XAResource.TMNOFLAGS, "first");
        sendIn(joiner, xid, XAResource.TMJOIN, "second");
        dropSockets();
        awaitReplay(starter);
        relay.hold(TcpRelay.Direction.BACKWARD);
        long relayedBytes = relay.relayedBytes();
        Future<?> preparing =
                inBackground(() -> assertRolledBack(() -> starter.getXAResource().prepare(xid)));
        Awaitility.await().until(() -> relay.relayedBytes() > relayedBytes);
        expectInQueue();
        dropSockets();
        preparing.get();
    }

    /** The client replays the end and the prepare together, and a large send delays the end. */
    @Test
    void aReplayedPrepareWaitsForTheSendsOfItsBranch() throws Exception {
        Xid xid = new TestXid();
        String large = "x".repeat(200_000);
        XASession worker = xaSession("failover:(tcp://127.0.0.1:" + relay.port() + ")");
        sendIn(worker, xid, XAResource.TMNOFLAGS, large);
        // The broker forgets the branch, as it does after a long outage.
        xaSession(url("")).getXAResource().rollback(xid);
        relay.hold(TcpRelay.Direction.BACKWARD);
        long relayedBytes = relay.relayedBytes();
        Future<?> preparing = inBackground(() -> worker.getXAResource().prepare(xid));
        Awaitility.await().until(() -> relay.relayedBytes() > relayedBytes);
        dropSockets();
        preparing.get();
        worker.getXAResource().commit(xid, false);
        assertEquals(large.length(), text(next(session.createConsumer(queue))).length());
    }

    @Test
    void aPullContinuesAfterTheClientHasSuppressedARepeatedMessage() throws Exception {
        send(queue, "a", "b");
        Session puller = relayed.createSession(false, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
        MessageConsumer consumer =
                puller.createConsumer(puller.createQueue(name + "?consumer.prefetchSize=0"));
        expect(consumer, "a");
        relay.hold(TcpRelay.Direction.BACKWARD);
        long relayedBytes = relay.relayedBytes();
        Future<?> receiving = inBackground(() -> expect(consumer, "b"));
        Awaitility.await().until(() -> relay.relayedBytes() > relayedBytes);
        dropSockets();
        receiving.get(WAIT_MS, TimeUnit.MILLISECONDS);
    }

    @Test
    void theDeadLettersOfTwoCopiesOfAMessageBothArrive() throws Exception {
        String topic = "VirtualTopic." + name;
        Session failing =
                connect("jms.redeliveryPolicy.maximumRedeliveries=0")
                        .createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer first = failing.createConsumer(session.createQueue("Consumer.A." + topic));
        MessageConsumer second = failing.createConsumer(session.createQueue("Consumer.B." + topic));
        send(session.createTopic(topic), "both");
        String id = next(first).getJMSMessageID();
        expect(second, "both");
        failing.rollback();

        MessageConsumer letters =
                relayed.createSession(false, Session.AUTO_ACKNOWLEDGE)
                        .createConsumer(session.createQueue("DLQ"), "JMSMessageID = '" + id + "'");
        assertEquals(id, next(letters).getJMSMessageID());
        assertEquals(id, next(letters).getJMSMessageID());
    }

    @Test
    void aReplyQueueResumesAlthoughTheOldSocketIsStillOpen() throws Exception {
        Connection moving =
                connectTo(
                        "failover:(tcp://127.0.0.1:"
                                + relay.port()
                                + ","
                                + url("")
                                + ")?randomize=false");
        Session requester = moving.createSession(false, Session.AUTO_ACKNOWLEDGE);
        TemporaryQueue replies = requester.createTemporaryQueue();
        MessageConsumer consumer = requester.createConsumer(replies);
        Awaitility.await().ignoreExceptions().untilAsserted(() -> send(replies, "before"));
        expect(consumer, "before");
        requester.createProducer(queue).send(requester.createMessage());
        relay.hold(TcpRelay.Direction.FORWARD);
        relay.hold(TcpRelay.Direction.BACKWARD);
        send(replies, "in transit");
        FailoverTransport transport =
                ((ActiveMQConnection) moving).getTransport().narrow(FailoverTransport.class);
        transport.updateURIs(true, new URI[] {URI.create(url(""))});
        transport.handleTransportFailure(new IOException("The network has failed"));
        Message resumed = next(consumer);
        assertEquals("in transit true", text(resumed) + " " + resumed.getJMSRedelivered());
        send(replies, "after");
        expect(consumer, "after");
        dropSockets();
    }

    @Test
    void aTransactionThatSpansAReconnectFailsAndLosesNothing() throws Exception {
        send(queue, numbers(0, 10));
        Session worker = relayed.createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = worker.createConsumer(queue);
        expect(consumer, numbers(0, 3));
        dropSockets();
        worker.createProducer(session.createQueue(name + ".OUT"));
        assertThrows(TransactionRolledBackException.class, worker::commit);
        worker.close();
        expectInQueue(numbers(0, 10));
    }

    private XASession xaSession(String url) throws Exception {
        return closeLater(new ActiveMQXAConnectionFactory(url).createXAConnection())
                .createXASession();
    }

    private void sendIn(XASession worker, Xid xid, int flags, String text) throws Exception {
        worker.getXAResource().start(xid, flags);
        worker.createProducer(queue).send(worker.createTextMessage(text));
        worker.getXAResource().end(xid, XAResource.TMSUCCESS);
    }

    /** The response to a new request follows those to the replayed ones. */
    private static void awaitReplay(XASession worker) throws XAException {
        worker.getXAResource().recover(XAResource.TMSTARTRSCAN);
    }

    private static void assertRolledBack(Executable call) {
        assertEquals(XAException.XA_RBROLLBACK, assertThrows(XAException.class, call).errorCode);
    }

    private void dropSockets() {
        relay.reset();
        relay.release();
    }

    private interface Action {
        void run() throws Exception;
    }

    private static Future<?> inBackground(Action action) {
        FutureTask<?> task =
                new FutureTask<>(() -> {
                    action.run();
                    return null;
                });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }
}
