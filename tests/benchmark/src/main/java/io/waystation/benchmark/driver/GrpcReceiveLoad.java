package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Workload;

import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Threads of one simple consumer receive a backlog in batches, and acknowledge each message. */
final class GrpcReceiveLoad implements Workload {
    private static final int THREADS = 16;
    private static final int BATCH = 32;
    private static final int BACKLOG_PER_SECOND = 4_000;
    private static final Duration INVISIBLE = Duration.ofMinutes(10);

    private final SendLoad sends;
    private final SimpleConsumer consumer;
    private final AtomicLong unclaimed = new AtomicLong();

    GrpcReceiveLoad(SendLoad sends, SimpleConsumer consumer) throws ClientException {
        this.sends = sends;
        this.consumer = consumer;
        // The first receive fixes where the new group starts.
        consumer.receive(1, INVISIBLE);
    }

    @Override
    public boolean prepare(Duration length) {
        unclaimed.set(
                sends.fill(Mode.SYNC_16, Workload.backlog(BACKLOG_PER_SECOND, length))
                        .acknowledged());
        return true;
    }

    @Override
    public Outcome run(Duration length) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            Callable<Long> receiver = this::receive;
            long startNs = System.nanoTime();
            long messages = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(THREADS, receiver))) {
                messages += count.get();
            }
            return Outcome.since(startNs, messages);
        }
    }

    /** Leaves the last messages, so that no thread waits in a poll. */
    private long receive() throws ClientException {
        long received = 0;
        while (unclaimed.addAndGet(-BATCH) >= 0) {
            List<MessageView> messages = consumer.receive(BATCH, INVISIBLE);
            if (messages.isEmpty()) {
                throw new IllegalStateException("The server delivers nothing from its backlog");
            }
            unclaimed.addAndGet(BATCH - messages.size());
            messages.stream().map(consumer::ackAsync).toList().forEach(CompletableFuture::join);
            received += messages.size();
        }
        return received;
    }

    @Override
    public void close() {
        try {
            consumer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
