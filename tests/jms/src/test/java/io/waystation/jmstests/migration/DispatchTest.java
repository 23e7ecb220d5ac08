package io.waystation.jmstests.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jmstests.Peer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.Session;

/** Tests which consumer gets a message, and that a selector finds it behind a backlog. */
@Tag("full")
@Tag("jms")
final class DispatchTest extends MigrationFixture {
    private static final int BURST = 400;
    private static final int LISTENERS = 4;
    private static final int JOBS = 24;

    @Test
    void slowJobsAfterABurstAreSharedEqually() throws Exception {
        CountDownLatch burst = new CountDownLatch(BURST);
        BlockingQueue<Integer> done = new LinkedBlockingQueue<>();
        // A job ends only when every listener has one, so none may withhold another's.
        Phaser allBusy = new Phaser(LISTENERS);
        for (int i = 0; i < LISTENERS; i++) {
            int listener = i;
            listen(message -> {
                if (burst.getCount() > 0) {
                    burst.countDown();
                } else {
                    allBusy.arriveAndAwaitAdvance();
                    done.add(listener);
                }
            });
            if (i == 0) {
                send(queue, numbers(0, BURST));
                assertTrue(burst.await(WAIT_MS, TimeUnit.MILLISECONDS));
            }
        }
        closeLater(allBusy::forceTermination);

        send(queue, numbers(0, JOBS));
        int[] jobs = new int[LISTENERS];
        for (int i = 0; i < JOBS; i++) {
            jobs[next(done)]++;
        }
        assertEquals(List.of(6, 6, 6, 6), List.of(jobs[0], jobs[1], jobs[2], jobs[3]));
    }

    @Test
    void aConsumerThatStopsReceivingWithholdsNothing() throws Exception {
        waystationOnly("a peer's consumer keeps what it has prefetched");
        send(queue, numbers(0, 200));
        MessageConsumer idle = session.createConsumer(queue);
        for (int i = 0; i < 100; i++) {
            next(idle);
        }

        MessageConsumer other = connect(factory).createSession().createConsumer(queue);
        for (int i = 0; i < 100; i++) {
            assertEquals(1, deliveryCount(next(other)));
        }
    }

    @Test
    void aGroupLeavesAClosedConsumerWhoseTransactionStaysOpen() throws Exception {
        peerDiffers(Peer.ACTIVEMQ, "closes the consumer only when its transaction ends");
        sendGroup("a", 2);
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        try (MessageConsumer first = transacted.createConsumer(queue)) {
            assertEquals("a0", text(next(first)));
        }

        assertEquals("a1", text(next(session.createConsumer(queue))));
    }

    @Test
    void aLongGroupDoesNotBlockTheGroupBehindIt() throws Exception {
        waystationOnly("a peer stops at a message whose consumer is busy");
        sendGroup("a", 5_000);
        sendGroup("b", 1);
        MessageConsumer busy = connect(factory).createSession().createConsumer(queue);
        assertEquals("a0", text(next(busy)));

        assertEquals("b0", text(next(session.createConsumer(queue))));
    }

    @Test
    void aReplyBehindABacklogArrivesWithinAShortTimeout() throws Exception {
        peerDiffers(Peer.ACTIVEMQ, "looks only at one page of the queue");
        for (int i = 0; i < 10; i++) {
            send(queue, numbers(0, 10_000));
        }
        Message reply = session.createTextMessage("reply");
        reply.setJMSCorrelationID("request-1");
        session.createProducer(queue).send(reply);
        Message tagged = session.createTextMessage("tagged");
        tagged.setStringProperty("tag", "x");
        session.createProducer(queue).send(tagged);

        assertEquals(
                "reply",
                text(
                        session.createConsumer(queue, "JMSCorrelationID = 'request-1'")
                                .receive(1_000)));
        assertEquals("tagged", text(session.createConsumer(queue, "tag = 'x'").receiveNoWait()));
    }

    private void listen(Consumer<Message> listener) throws JMSException {
        connect(factory).createSession().createConsumer(queue).setMessageListener(listener::accept);
    }

    private void sendGroup(String group, int size) throws JMSException {
        try (Session sender = connection.createSession(Session.SESSION_TRANSACTED)) {
            MessageProducer producer = sender.createProducer(queue);
            for (int i = 0; i < size; i++) {
                Message message = sender.createTextMessage(group + i);
                message.setStringProperty("JMSXGroupID", group);
                producer.send(message);
            }
            sender.commit();
        }
    }
}
