package io.waystation.client;

import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.trace.TraceRecord;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends trace records to the trace topic on its own thread. Records that do not fit into its queue,
 * or that no broker accepts, are dropped and counted in a warning. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class TraceSender implements AutoCloseable {
    static final int QUEUED_MAX = 16_384;

    private static final Logger LOG = LoggerFactory.getLogger(Waystation.class);

    /** Brokers index 64 keys of each message in a batch, of which one is the message's own id. */
    private static final int KEYS_MAX = 63;

    private static final int BODY_CHARS_MAX = 8 * 1024;
    private static final int BUFFER_BYTES = 4 * 1024 * 1024;
    private static final long LINGER_MS = 100;
    private static final long CLOSE_TIMEOUT_MS = 3_000;
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final BlockingQueue<TraceRecord> queue = new ArrayBlockingQueue<>(QUEUED_MAX);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicLong dropped = new AtomicLong();
    private final Producer producer;
    private final Thread thread;
    private volatile String dropReason = "";
    private long warnedNs = System.nanoTime() - WARNING_INTERVAL_NS;

    TraceSender(ClientCore core) {
        producer =
                new Producer(
                        core, ProducerOptions.group("waystation-trace").bufferBytes(BUFFER_BYTES));
        // The producer must outlive the application's, whose last sends it reports.
        core.unregister(producer);
        thread = ClientCore.threadFactory("waystation-trace").newThread(this::run);
        thread.start();
    }

    /** Queues a record without blocking, and returns false if it had to be dropped. */
    boolean offer(TraceRecord record) {
        boolean isQueued = queue.offer(record);
        if (!isQueued) {
            drop(1, "more than " + QUEUED_MAX + " were waiting to be sent");
        }
        return isQueued;
    }

    private void drop(int records, String reason) {
        dropReason = reason;
        dropped.addAndGet(records);
    }

    private void run() {
        try {
            long lingerMs = LINGER_MS;
            while (!closing.await(lingerMs, TimeUnit.MILLISECONDS)) {
                lingerMs = sendQueued() > QUEUED_MAX / 8 ? 0 : LINGER_MS;
                if (System.nanoTime() - warnedNs >= WARNING_INTERVAL_NS) {
                    warnOfDropped();
                }
            }
            sendQueued();
            producer.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        warnOfDropped();
    }

    /** Sends the queued records in as few messages as possible, and returns their number. */
    private int sendQueued() {
        List<TraceRecord> records = new ArrayList<>();
        queue.drainTo(records);
        for (int from = 0; from < records.size(); ) {
            from += sendFirst(records.subList(from, records.size()));
        }
        return records.size();
    }

    /** Sends the records that fit into one message, and returns their number. */
    private int sendFirst(List<TraceRecord> records) {
        StringBuilder body = new StringBuilder();
        Set<String> keys = new LinkedHashSet<>();
        int count = 0;
        for (TraceRecord record : records) {
            List<String> ownKeys = record.keys();
            if (count > 0
                    && (keys.size() + 1 + ownKeys.size() > KEYS_MAX
                            || body.length() > BODY_CHARS_MAX)) {
                break;
            }
            keys.addAll(record.ids());
            keys.addAll(ownKeys);
            body.append(record.encode());
            count++;
        }
        send(
                Message.of(Names.TRACE_TOPIC, body.toString())
                        .with(PropertyName.KEYS, String.join(" ", keys)),
                count);
        return count;
    }

    private void send(Message message, int records) {
        try {
            producer.sendAsync(message)
                    .whenComplete((receipt, failure) -> {
                        if (failure != null) {
                            drop(records, Failures.message(Failures.of(failure)));
                        }
                    });
        } catch (WaystationException e) {
            drop(records, Failures.message(e));
        }
    }

    private void warnOfDropped() {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            warnedNs = System.nanoTime();
            LOG.warn("{} trace records were dropped; the last reason: {}", count, dropReason);
        }
    }

    /** Sends the remaining records, and waits up to 3 s for the brokers to store them. */
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            LOG.warn(
                    "trace records were dropped, because the client closed before they were"
                            + " stored");
            thread.interrupt();
        }
    }
}
