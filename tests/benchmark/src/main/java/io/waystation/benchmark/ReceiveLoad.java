package io.waystation.benchmark;

import io.waystation.benchmark.SendLoad.Outcome;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Measures the throughput and end-to-end latency of a push consumer. */
final class ReceiveLoad {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int DIGITS = 3;

    private final String nameServer;
    private final DefaultMQProducer producer;

    ReceiveLoad(String nameServer, DefaultMQProducer producer) {
        this.nameServer = nameServer;
        this.producer = producer;
    }

    /** Consumes {@code count} stored messages with a new consumer group. */
    Outcome backlog(String group, String topic, int count) {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch all = new CountDownLatch(count);
        DefaultMQPushConsumer consumer =
                Clients.consumer(
                        nameServer,
                        group,
                        topic,
                        message -> {
                            first.countDown();
                            all.countDown();
                        });
        await(first);
        long startNs = System.nanoTime();
        await(all);
        double seconds = (System.nanoTime() - startNs) / 1e9;
        consumer.shutdown();
        return new Outcome(count, 0, seconds, new Histogram(DIGITS));
    }

    /**
     * Sends at a fixed rate to a waiting consumer. Latency is measured from the scheduled send time
     * rather than the actual one, which avoids coordinated omission when the server slows the
     * sender.
     */
    Outcome fixedRate(String topic, int ratePerSecond, Duration warmUp, Duration measured) {
        Histogram latencies = new ConcurrentHistogram(DIGITS);
        LongAdder received = new LongAdder();
        LongAdder failed = new LongAdder();
        AtomicLong countFromNs = new AtomicLong(Long.MAX_VALUE);
        Clients.createTopic(producer, topic);
        DefaultMQPushConsumer consumer =
                Clients.consumer(
                        nameServer,
                        "G-" + topic,
                        topic,
                        message -> {
                            if (message.getBody().length < Long.BYTES) {
                                return;
                            }
                            long dueNs = ByteBuffer.wrap(message.getBody()).getLong();
                            if (dueNs >= countFromNs.get()) {
                                latencies.recordValue(Math.max(0, System.nanoTime() - dueNs));
                                received.increment();
                            }
                        });
        countFromNs.set(System.nanoTime() + warmUp.toNanos());
        long sent = sendAtRate(topic, ratePerSecond, warmUp.plus(measured), failed);
        long expected = sent - (long) (warmUp.toNanos() / 1e9 * ratePerSecond) - failed.sum() - 2;
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (received.sum() < expected && System.nanoTime() < deadlineNs) {
            LockSupport.parkNanos(1_000_000);
        }
        consumer.shutdown();
        long missing = Math.max(0, expected - received.sum());
        return new Outcome(
                received.sum(), failed.sum() + missing, measured.toNanos() / 1e9, latencies.copy());
    }

    private long sendAtRate(String topic, int ratePerSecond, Duration length, LongAdder failed) {
        long startNs = System.nanoTime();
        long count = (long) (length.toNanos() / 1e9 * ratePerSecond);
        for (long i = 0; i < count; i++) {
            long dueNs = startNs + i * 1_000_000_000L / ratePerSecond;
            for (long now = System.nanoTime(); now < dueNs; now = System.nanoTime()) {
                LockSupport.parkNanos(dueNs - now);
            }
            byte[] body = new byte[SendLoad.BODY_BYTES];
            ByteBuffer.wrap(body).putLong(dueNs);
            try {
                producer.send(new Message(topic, body), countingFailures(failed));
            } catch (Exception notSent) {
                failed.increment();
            }
        }
        return count;
    }

    private static SendCallback countingFailures(LongAdder failed) {
        return new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {}

            @Override
            public void onException(Throwable notAcknowledged) {
                failed.increment();
            }
        };
    }

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(latch.getCount() + " messages were not received");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
