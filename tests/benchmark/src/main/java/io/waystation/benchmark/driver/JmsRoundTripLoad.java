package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.load.Workload;

import org.HdrHistogram.Histogram;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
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
                received::release);
        JMSContext session = queue.connect(JMSContext.AUTO_ACKNOWLEDGE);
        Queue destination = queue.in(session);
        return new JmsRoundTripLoad(
                queue,
                () -> {
                    session.createProducer().send(destination, Bodies.ONE_KIB.next());
                    Waits.acquire(received, 1);
                });
    }

    /**
     * A new consumer selects each reply. Random correlation ids are the worst case for an index.
     */
    static Workload replies(JmsQueue queue, int depth) {
        queue.fill(
                depth,
                producer -> {
                    producer.setJMSCorrelationID(UUID.randomUUID().toString());
                    return new byte[WAITING_REPLY_BYTES];
                });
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
