package io.waystation.jmstests.migration;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.jms.error.JmsExceptions;
import io.waystation.jmstests.Peer;
import io.waystation.jmstests.TestXid;
import io.waystation.wire.jms.JmsSetting;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Session;
import javax.jms.XAConnection;
import javax.jms.XASession;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Tests that an outage of a listener's database neither dead-letters nor reorders messages. */
@Tag("full")
@Tag("jms")
class RedeliveryTest extends MigrationFixture {
    private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final String[] MESSAGES = numbers(0, 200);

    private final BlockingQueue<String> processed = new LinkedBlockingQueue<>();
    private long outageEndNs;

    @Test
    void aListenerThatRollsBackLosesNothing() throws Exception {
        Session transacted = prepareOutage(Session.SESSION_TRANSACTED);
        listen(transacted, transacted::commit, transacted::rollback);
        expectAllProcessed();
    }

    @Test
    void aListenerThatRecoversLosesNothing() throws Exception {
        Session acknowledging = prepareOutage(Session.CLIENT_ACKNOWLEDGE);
        acknowledging
                .createConsumer(queue)
                .setMessageListener(message ->
                        runUnchecked(() ->
                                process(message, message::acknowledge, acknowledging::recover)));
        expectAllProcessed();
    }

    @Test
    void aListenerThatThrowsLosesNothing() throws Exception {
        listen(
                prepareOutage(Session.AUTO_ACKNOWLEDGE),
                () -> {},
                () -> {
                    throw new IllegalStateException("The database is down");
                });
        expectAllProcessed();
    }

    @Test
    void transactedBatchesLoseNothing() throws Exception {
        Session transacted = prepareOutage(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);
        while (processed.size() < MESSAGES.length) {
            List<String> batch = new ArrayList<>();
            while (batch.size() < 20) {
                batch.add(text(next(consumer)));
            }
            if (isDown()) {
                transacted.rollback();
            } else {
                transacted.commit();
                processed.addAll(batch);
            }
        }
        expectAllProcessed();
    }

    /** Under JTA, a listener container opens a consumer for each transaction by default. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void xaTransactionsLoseNothing(boolean keepsConsumer) throws Exception {
        if (!keepsConsumer) {
            peerDiffers(Peer.ACTIVEMQ, "backs off only within a consumer, and loses messages");
        }
        prepareOutage(Session.AUTO_ACKNOWLEDGE);
        XAConnection xaConnection = closeLater(xaFactory().createXAConnection());
        xaConnection.start();
        XASession xa = xaConnection.createXASession();
        XAResource resource = xa.getXAResource();
        MessageConsumer kept = keepsConsumer ? xa.createConsumer(queue) : null;
        while (processed.size() < MESSAGES.length) {
            Xid xid = new TestXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            MessageConsumer consumer = kept == null ? xa.createConsumer(queue) : kept;
            String text = text(next(consumer));
            if (kept == null) {
                consumer.close();
            }
            resource.end(xid, XAResource.TMSUCCESS);
            if (isDown()) {
                resource.rollback(xid);
            } else {
                resource.commit(xid, true);
                processed.add(text);
            }
        }
        expectAllProcessed();
    }

    /** Test suites empty their queues like this, after a test that has left a message behind. */
    @Test
    void receiveNoWaitFindsAMessageThatHasFailedTwice() throws Exception {
        peerDiffers(Peer.ACTIVEMQ, "does not ask the broker in receiveNoWait");
        send(queue, "left over");
        try (Session transacted = connection.createSession(Session.SESSION_TRANSACTED)) {
            MessageConsumer consumer = transacted.createConsumer(queue);
            next(consumer);
            transacted.rollback();
            next(consumer);
        }
        assertEquals(3, deliveryCount(session.createConsumer(queue).receiveNoWait()));
    }

    /** ActiveMQ keeps this order by pausing the whole consumer for its default delay of 1 s. */
    @Test
    void aRedeliveryDelayKeepsTheOrderOfAGroup() throws Exception {
        peerDiffers(Peer.ARTEMIS, "has no redelivery delay by default");
        configure(JmsSetting.REDELIVERY_DELAY_MS, 1_000L);
        MessageProducer producer = session.createProducer(queue);
        for (String text : List.of("0", "1", "2", "other")) {
            Message message = session.createTextMessage(text);
            message.setStringProperty("JMSXGroupID", text.equals("other") ? "h" : "g");
            producer.send(message);
        }
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);
        assertEquals("0", text(next(consumer)));
        transacted.rollback();
        List<String> committed = new ArrayList<>();
        while (committed.size() < 4) {
            committed.add(text(next(consumer)));
            transacted.commit();
        }
        assertEquals(
                List.of("0", "1", "2"),
                committed.stream().filter(text -> !text.equals("other")).toList());
        peerDiffers(Peer.ACTIVEMQ, "pauses the other groups of the consumer too");
        assertEquals("other", committed.getFirst());
    }

    private Session prepareOutage(int mode) throws JMSException {
        peerDiffers(Peer.ARTEMIS, "redelivers at once by default, and drops the messages");
        send(queue, MESSAGES);
        outageEndNs = System.nanoTime() + OUTAGE_NS;
        return connection.createSession(mode);
    }

    private boolean isDown() {
        return System.nanoTime() - outageEndNs < 0;
    }

    private void listen(Session receiver, JmsExceptions.Action commit, JmsExceptions.Action fail)
            throws JMSException {
        receiver.createConsumer(queue)
                .setMessageListener(message -> runUnchecked(() -> process(message, commit, fail)));
    }

    private void process(Message message, JmsExceptions.Action commit, JmsExceptions.Action fail)
            throws JMSException {
        if (isDown()) {
            fail.run();
        } else {
            commit.run();
            processed.add(text(message));
        }
    }

    private void expectAllProcessed() throws InterruptedException {
        for (String expected : MESSAGES) {
            assertEquals(expected, next(processed));
        }
    }
}
