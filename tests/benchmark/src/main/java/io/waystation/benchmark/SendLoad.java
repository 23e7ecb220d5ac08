package io.waystation.benchmark;

import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Sends 1 KiB messages in a given {@link Mode} and counts the acknowledgements. */
final class SendLoad {
    static final int BODY_BYTES = 1024;
    private static final int IN_FLIGHT = 1024;
    private static final int BATCH = 32;
    private static final int DIGITS = 3;

    private final DefaultMQProducer producer;
    private final List<String> topics;
    private final byte[] body = new byte[BODY_BYTES];
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final Histogram latencies = new ConcurrentHistogram(DIGITS);

    SendLoad(DefaultMQProducer producer, String topic) {
        this(producer, List.of(topic));
    }

    /** Creates a load that picks one of the topics at random for each send. */
    SendLoad(DefaultMQProducer producer, List<String> topics) {
        this.producer = producer;
        this.topics = topics;
        RandomGenerator.getDefault().nextBytes(body);
    }

    /** The result of one period of load. Latencies are in nanoseconds. */
    record Outcome(long acknowledged, long failed, double seconds, Histogram latencies) {

        /** Returns the result of this period and another one together. */
        Outcome plus(Outcome other) {
            Histogram both = latencies.copy();
            both.add(other.latencies);
            return new Outcome(
                    acknowledged + other.acknowledged,
                    failed + other.failed,
                    seconds + other.seconds,
                    both);
        }

        double perSecond() {
            return acknowledged / seconds;
        }

        /** Returns a percentile of the latency in milliseconds; 100 is the maximum. */
        double latencyMs(double percentile) {
            return latencies.getValueAtPercentile(percentile) / 1e6;
        }
    }

    /** Sends for the given duration and returns after the last response arrives. */
    Outcome run(Mode mode, Duration length) {
        long untilNs = System.nanoTime() + length.toNanos();
        return runUntil(mode, () -> System.nanoTime() >= untilNs);
    }

    /** Sends until a condition holds, which all sending threads evaluate before each send. */
    Outcome runUntil(Mode mode, BooleanSupplier isDone) {
        return run(mode, isDone, Long.MAX_VALUE);
    }

    /** Sends {@code count} messages in batches. */
    Outcome fill(long count) {
        return run(Mode.BATCH_32, () -> false, count);
    }

    private Outcome run(Mode mode, BooleanSupplier isDone, long count) {
        acknowledged.reset();
        failed.reset();
        latencies.reset();
        long startNs = System.nanoTime();
        switch (mode) {
            case PIPELINED -> pipeline(isDone);
            case BATCH_32 -> batches(isDone, count);
            default -> threads(mode.threads(), isDone);
        }
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return new Outcome(acknowledged.sum(), failed.sum(), seconds, latencies.copy());
    }

    private void threads(int threads, BooleanSupplier isDone) {
        List<Future<?>> running = new ArrayList<>();
        try (ExecutorService executor = Executors.newFixedThreadPool(threads)) {
            for (int i = 0; i < threads; i++) {
                running.add(
                        executor.submit(
                                () -> {
                                    while (!isDone.getAsBoolean()) {
                                        sendOne();
                                    }
                                }));
            }
            for (Future<?> thread : running) {
                thread.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String nextTopic() {
        return topics.get(ThreadLocalRandom.current().nextInt(topics.size()));
    }

    private void sendOne() {
        long startNs = System.nanoTime();
        try {
            count(producer.send(new Message(nextTopic(), body)), 1, startNs);
        } catch (Exception notAcknowledged) {
            failed.increment();
        }
    }

    private void batches(BooleanSupplier isDone, long count) {
        for (long sent = 0; sent < count && !isDone.getAsBoolean(); sent += BATCH) {
            String topic = nextTopic();
            List<Message> batch = new ArrayList<>(BATCH);
            for (int i = 0; i < BATCH; i++) {
                batch.add(new Message(topic, body));
            }
            long startNs = System.nanoTime();
            try {
                count(producer.send(batch), BATCH, startNs);
            } catch (Exception notAcknowledged) {
                failed.add(BATCH);
            }
        }
    }

    private void pipeline(BooleanSupplier isDone) {
        Semaphore inFlight = new Semaphore(IN_FLIGHT);
        while (!isDone.getAsBoolean()) {
            inFlight.acquireUninterruptibly();
            try {
                producer.send(
                        new Message(nextTopic(), body), callback(inFlight, System.nanoTime()));
            } catch (Exception notSent) {
                failed.increment();
                inFlight.release();
            }
        }
        inFlight.acquireUninterruptibly(IN_FLIGHT);
    }

    private SendCallback callback(Semaphore inFlight, long startNs) {
        return new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                count(result, 1, startNs);
                inFlight.release();
            }

            @Override
            public void onException(Throwable notAcknowledged) {
                failed.increment();
                inFlight.release();
            }
        };
    }

    private void count(SendResult result, int messages, long startNs) {
        if (result.getSendStatus() == SendStatus.SEND_OK) {
            acknowledged.add(messages);
            latencies.recordValue(System.nanoTime() - startNs);
        } else {
            failed.add(messages);
        }
    }
}
