package io.waystation.jmstests.benchmark;

import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.jms.ConnectionFactory;
import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.Queue;

/** Workloads that pass persistent 1 KiB messages through one queue, using only the JMS API. */
enum Workload {
    SEND_1(1, 1),
    SEND_16(16, 1),
    SEND_TRANSACTED_10(1, 10);

    private static final byte[] BODY = new byte[1024];
    private static final long RECEIVE_TIMEOUT_MS = 60_000;

    private final int senders;
    private final int batchSize;

    Workload(int senders, int batchSize) {
        this.senders = senders;
        this.batchSize = batchSize;
    }

    /** Sends on one connection per sender and returns the number of acknowledged messages. */
    long send(ConnectionFactory factory, Duration duration) throws Exception {
        long endNs = System.nanoTime() + duration.toNanos();
        Callable<Long> sender = () -> sendUntil(factory, endNs);
        try (ExecutorService threads = Executors.newFixedThreadPool(senders)) {
            long sent = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(senders, sender))) {
                sent += count.get();
            }
            return sent;
        }
    }

    /** Receives in transactions, which makes acknowledgements equally durable on any provider. */
    static long receive(ConnectionFactory factory, String queue, long count, int batchSize) {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            for (long i = 1; i <= count; i++) {
                Objects.requireNonNull(consumer.receive(RECEIVE_TIMEOUT_MS), "missing message");
                if (i % batchSize == 0 || i == count) {
                    context.commit();
                }
            }
            return count;
        }
    }

    private long sendUntil(ConnectionFactory factory, long endNs) {
        int mode = batchSize > 1 ? JMSContext.SESSION_TRANSACTED : JMSContext.AUTO_ACKNOWLEDGE;
        try (JMSContext context = factory.createContext(mode)) {
            Queue queue = context.createQueue(name());
            JMSProducer producer = context.createProducer();
            long sent = 0;
            for (; System.nanoTime() - endNs < 0; sent += batchSize) {
                for (int i = 0; i < batchSize; i++) {
                    producer.send(queue, BODY);
                }
                if (context.getTransacted()) {
                    context.commit();
                }
            }
            return sent;
        }
    }
}
