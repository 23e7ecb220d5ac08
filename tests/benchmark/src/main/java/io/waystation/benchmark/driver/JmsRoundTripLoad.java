package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.load.Workload;

import org.HdrHistogram.Histogram;

import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.Semaphore;

import javax.jms.DeliveryMode;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.JMSProducer;
import javax.jms.Message;
import javax.jms.Queue;

/** Sends one message at a time, and waits until it has been received. */
record JmsRoundTripLoad(JmsQueue queue, Runnable roundTrip) implements Workload {
    private static final int CONNECTIONS = 10;
    private static final int SESSIONS_MAX = 100;
    private static final int WAITING_REPLY_BYTES = 100;

    /** One of many listeners receives each message, while the others are idle. */
    static Workload toListeners(JmsQueue queue, int listeners) {
        Semaphore received = new Semaphore(0);
        int sessions = Math.min(listeners, SESSIONS_MAX);
        queue.listen(
                queue.connect(JMSContext.AUTO_ACKNOWLEDGE, sessions, CONNECTIONS),
                listeners,
                _ -> "",
                _ -> _ -> received.release());
        JMSContext session = queue.connect(JMSContext.AUTO_ACKNOWLEDGE);
        Queue destination = queue.in(session);
        return new JmsRoundTripLoad(
                queue,
                () -> {
                    session.createProducer().send(destination, queue.bodies().next());
                    Waits.acquire(received, 1);
                });
    }

    /**
     * A new consumer selects each reply. Random correlation ids are the worst case for an index.
     */
    static Workload replies(JmsQueue queue, int depth) {
        queue.withBodies(new Bodies(WAITING_REPLY_BYTES))
                .fill(
                        depth,
                        (producer, _) ->
                                producer.setJMSCorrelationID(UUID.randomUUID().toString()));
        JMSContext session = queue.connect(JMSContext.AUTO_ACKNOWLEDGE);
        Queue destination = queue.in(session);
        return new JmsRoundTripLoad(
                queue,
                () -> {
                    String id = UUID.randomUUID().toString();
                    session.createProducer().setJMSCorrelationID(id).send(destination, "reply");
                    try (JMSConsumer consumer =
                            session.createConsumer(
                                    destination, "JMSCorrelationID = '" + id + "'")) {
                        JmsQueue.receiveOne(consumer);
                    }
                });
    }

    /** A listener answers each non-persistent request in the requester's temporary queue. */
    static Workload requests(JmsQueue queue) {
        queue.listen(
                queue.connect(JMSContext.AUTO_ACKNOWLEDGE, 1, 1),
                1,
                _ -> "",
                responder -> request -> answer(responder, request));
        JMSContext session = queue.connect(JMSContext.AUTO_ACKNOWLEDGE);
        Queue destination = queue.in(session);
        Queue replyTo = session.createTemporaryQueue();
        JMSConsumer replies = session.createConsumer(replyTo);
        JMSProducer producer = nonPersistent(session).setJMSReplyTo(replyTo);
        return new JmsRoundTripLoad(
                queue,
                () -> {
                    byte[] body = queue.bodies().next();
                    producer.send(destination, body);
                    Message reply = replies.receive(Waits.LIMIT.toMillis());
                    if (reply == null || !Arrays.equals(body, bodyOf(reply))) {
                        throw new IllegalStateException("A reply is missing or wrong");
                    }
                });
    }

    /** ActiveMQ's client has no {@code receiveBody}. */
    private static byte[] bodyOf(Message message) {
        try {
            return message.getBody(byte[].class);
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void answer(JMSContext session, Message request) {
        try {
            nonPersistent(session).send(request.getJMSReplyTo(), request.getBody(byte[].class));
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    private static JMSProducer nonPersistent(JMSContext session) {
        return session.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
    }

    @Override
    public Outcome run(Duration length) {
        Histogram latencies = new Histogram(Outcome.DIGITS);
        long startNs = System.nanoTime();
        for (long nowNs = startNs; nowNs - startNs < length.toNanos(); nowNs = System.nanoTime()) {
            roundTrip.run();
            latencies.recordValue(System.nanoTime() - nowNs);
        }
        return new Outcome(
                latencies.getTotalCount(), 0, (System.nanoTime() - startNs) / 1e9, latencies);
    }

    @Override
    public void close() {
        queue.disconnect();
    }
}
