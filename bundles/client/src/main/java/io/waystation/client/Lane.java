package io.waystation.client;

import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A FIFO send queue for a topic, or for one message queue if order matters. A {@link SendWindow}
 * limits the requests in flight; messages that arrive in the meantime are batched. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Lane {

    /**
     * The maximum time that a message waits for its batch to fill while other requests are in
     * flight.
     */
    private static final long BATCH_FILL_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    final String topic;

    /** The target queue, or null if any queue of the topic may be used. */
    final @Nullable MessageQueue queue;

    private final SendWindow window;
    private final ProducerOptions options;
    private final ScheduledExecutorService timer;
    private final Consumer<SendBatch> dispatch;
    private final ArrayDeque<PendingSend> queued = new ArrayDeque<>();
    private final List<SendBatch> inFlight = new ArrayList<>();
    private long queuedBytes;
    private int messagesInFlight;
    private long oldestNs;
    private boolean wakeUpScheduled;
    private boolean flushing;

    Lane(
            String topic,
            @Nullable MessageQueue queue,
            SendWindow window,
            ProducerOptions options,
            ScheduledExecutorService timer,
            Consumer<SendBatch> dispatch) {
        this.topic = topic;
        this.queue = queue;
        this.window = window;
        this.options = options;
        this.timer = timer;
        this.dispatch = dispatch;
    }

    void add(PendingSend send) {
        synchronized (this) {
            if (queued.isEmpty()) {
                oldestNs = System.nanoTime();
            }
            queued.add(send);
            queuedBytes += send.wireBytes();
        }
        dispatchReady();
    }

    /** Dispatches all batches that are ready. */
    private void dispatchReady() {
        for (SendBatch batch = next(); batch != null; batch = next()) {
            dispatch.accept(batch);
        }
    }

    private synchronized @Nullable SendBatch next() {
        PendingSend first = queued.peek();
        boolean isFull =
                queuedBytes >= options.batchBytes() || queued.size() >= options.batchMessages();
        if (first == null
                || inFlight.size() >= window.limit(isFull)
                || shouldAwaitMoreMessages(first)
                || shouldLinger()) {
            return null;
        }
        List<PendingSend> sends = new ArrayList<>();
        int bytes = 0;
        for (PendingSend send = first; send != null; send = queued.peek()) {
            boolean fits =
                    !send.unbatched
                            && !first.unbatched
                            && sends.size() < options.batchMessages()
                            && bytes + send.wireBytes() <= options.batchBytes();
            if (!sends.isEmpty() && !fits) {
                break;
            }
            sends.add(send);
            bytes += send.wireBytes();
            queued.poll();
        }
        queuedBytes -= bytes;
        oldestNs = System.nanoTime();
        SendBatch batch = new SendBatch(this, sends, isFull);
        inFlight.add(batch);
        messagesInFlight += batch.size;
        return batch;
    }

    /**
     * Returns whether to delay the next batch so that it can fill up. The batch is delayed while
     * more messages are in flight than queued, because their senders are likely to send again as
     * soon as they get a response. The delay is at most {@link #BATCH_FILL_WAIT_NS}.
     */
    private boolean shouldAwaitMoreMessages(PendingSend first) {
        if (first.unbatched
                || options.lingerNs() > 0
                || queued.size() >= Math.min(messagesInFlight, options.batchMessages())
                || queuedBytes >= options.batchBytes()) {
            return false;
        }
        return scheduleWakeUp(oldestNs + BATCH_FILL_WAIT_NS - System.nanoTime());
    }

    private void removeInFlight(SendBatch batch) {
        inFlight.remove(batch);
        messagesInFlight -= batch.size;
    }

    /**
     * Returns whether the oldest queued message is still within its linger time. If so, schedules
     * another dispatch for the end of that time.
     */
    private boolean shouldLinger() {
        if (options.lingerNs() == 0 || flushing || queuedBytes >= options.batchBytes()) {
            return false;
        }
        return scheduleWakeUp(oldestNs + options.lingerNs() - System.nanoTime());
    }

    /**
     * Schedules another attempt to dispatch batches after the given delay. If the delay is not
     * positive, schedules nothing and returns false.
     */
    private boolean scheduleWakeUp(long delayNs) {
        if (delayNs <= 0) {
            return false;
        }
        if (!wakeUpScheduled) {
            wakeUpScheduled = true;
            timer.schedule(this::onWakeUp, delayNs, TimeUnit.NANOSECONDS);
        }
        return true;
    }

    private void onWakeUp() {
        synchronized (this) {
            wakeUpScheduled = false;
        }
        dispatchReady();
    }

    /**
     * Removes a completed batch from the in-flight set, whether it succeeded or failed, and
     * dispatches the batches that are ready.
     */
    void finished(SendBatch batch) {
        synchronized (this) {
            window.finished(inFlight.size(), batch.isFull, System.nanoTime() - batch.createdNs);
            removeInFlight(batch);
        }
        dispatchReady();
    }

    /** Requeues a batch's messages at the front, to be sent individually. */
    void requeueUnbatched(SendBatch batch) {
        synchronized (this) {
            removeInFlight(batch);
            List<PendingSend> reversed = new ArrayList<>(batch.sends);
            Collections.reverse(reversed);
            for (PendingSend send : reversed) {
                send.unbatched = true;
                queued.addFirst(send);
                queuedBytes += send.wireBytes();
            }
        }
        dispatchReady();
    }

    /**
     * Turns flush mode on or off. In flush mode, queued messages are sent without waiting for the
     * linger time.
     */
    void flush(boolean on) {
        synchronized (this) {
            flushing = on;
        }
        dispatchReady();
    }

    /**
     * Returns the messages whose send deadline has passed. Those that are still queued, rather than
     * in flight, are also removed from the queue.
     */
    synchronized Expired expire(long nowNs) {
        Expired expired = new Expired();
        for (SendBatch batch : inFlight) {
            for (PendingSend send : batch.sends) {
                if (send.deadlineNs - nowNs <= 0 && !send.future.isDone()) {
                    expired.inFlight.add(send);
                }
            }
        }
        for (PendingSend send = queued.peek();
                send != null && send.deadlineNs - nowNs <= 0;
                send = queued.peek()) {
            queued.poll();
            queuedBytes -= send.wireBytes();
            expired.queued.add(send);
        }
        return expired;
    }

    /** Messages whose deadline has passed. */
    static final class Expired {
        final List<PendingSend> inFlight = new ArrayList<>(0);
        final List<PendingSend> queued = new ArrayList<>(0);
    }
}
