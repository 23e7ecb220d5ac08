package io.waystation.client;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The queues that a {@link PollingConsumer} reads. Thread-safe: its monitor guards the cursors.
 * Only {@link #poll} blocks.
 */
final class QueueCursors {

    /** How often a waiting poll looks for queues whose next pull has become due. */
    private static final long TICK_MS = 100;

    private final ClientCore core;
    private final ConsumerOptions options;
    private final Map<MessageQueue, QueueCursor> cursors = new LinkedHashMap<>();
    private boolean closed;

    /** Rotates the order in which polls visit the queues, so that none is starved. */
    private int turn;

    /** A refusal of a background request, which a poll throws. */
    private @Nullable WaystationException refusal;

    QueueCursors(ClientCore core, ConsumerOptions options) {
        this.core = core;
        this.options = options;
    }

    /** Returns the next messages of one queue, or none after the timeout. */
    synchronized List<ReceivedMessage> poll(long timeoutMs) throws InterruptedException {
        markProcessed();
        long startNs = System.nanoTime();
        while (!closed) {
            List<ReceivedMessage> messages = take();
            long remainingMs =
                    timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            if (!messages.isEmpty() || remainingMs <= 0) {
                return messages;
            }
            wait(Math.min(remainingMs, TICK_MS));
        }
        return Collections.emptyList();
    }

    private List<ReceivedMessage> take() {
        WaystationException refused = refusal;
        if (refused != null) {
            refusal = null;
            throw refused;
        }
        List<QueueCursor> all = all();
        Collections.rotate(all, turn--);
        for (QueueCursor cursor : all) {
            List<ReceivedMessage> messages = cursor.take(this::wake);
            if (!messages.isEmpty()) {
                return messages;
            }
        }
        return Collections.emptyList();
    }

    private synchronized void wake() {
        notifyAll();
    }

    synchronized void refuse(WaystationException failure) {
        refusal = failure;
    }

    /**
     * Records that the application has processed everything that it polled.
     *
     * @throws WaystationException if the consumer is closed
     */
    synchronized void markProcessed() {
        if (closed) {
            throw new WaystationException(Failure.CLOSED, "the consumer is closed");
        }
        cursors.values().forEach(QueueCursor::markProcessed);
    }

    /** Starts to commit the processed offsets of the given cursors, which may have been removed. */
    synchronized CompletableFuture<Void> commit(List<QueueCursor> toCommit) {
        return CompletableFuture.allOf(
                toCommit.stream().map(QueueCursor::commit).toArray(CompletableFuture<?>[]::new));
    }

    synchronized void seek(MessageQueue queue, long offset) {
        cursor(queue).seek(offset);
        notifyAll();
    }

    synchronized void setPaused(MessageQueue queue, boolean paused) {
        cursor(queue).isPaused = paused;
        notifyAll();
    }

    private QueueCursor cursor(MessageQueue queue) {
        QueueCursor cursor = cursors.get(queue);
        if (cursor == null) {
            throw new IllegalStateException(queue + " is not assigned to this consumer");
        }
        return cursor;
    }

    /** Applies an operator's reset of the group's offsets. */
    synchronized void reset(Map<MessageQueue, Long> offsets) {
        offsets.forEach((queue, offset) -> {
            QueueCursor cursor = cursors.get(queue);
            if (cursor != null) {
                cursor.start(offset, false);
            }
        });
    }

    synchronized List<QueueCursor> all() {
        return new ArrayList<>(cursors.values());
    }

    /**
     * Adds the queues that have no cursor yet. They are not read before {@link #activate}.
     *
     * @return whether any was added
     */
    synchronized boolean add(Collection<MessageQueue> queues, SubscriptionData subscription) {
        int before = cursors.size();
        for (MessageQueue queue : queues) {
            cursors.computeIfAbsent(
                    queue, absent -> new QueueCursor(core, options, queue, subscription));
        }
        return cursors.size() > before;
    }

    synchronized void activate() {
        cursors.values().forEach(cursor -> cursor.isActive = true);
    }

    /** Removes and returns the cursors that meet a condition. */
    synchronized List<QueueCursor> remove(Predicate<QueueCursor> condition) {
        List<QueueCursor> removed = all();
        removed.removeIf(condition.negate());
        removed.forEach(cursor -> cursors.remove(cursor.queue));
        return removed;
    }

    synchronized List<QueueCursor> withoutPosition() {
        List<QueueCursor> found = all();
        found.removeIf(cursor -> closed || cursor.hasPosition());
        return found;
    }

    /** Sets a cursor's first position, unless the application has set one meanwhile. */
    synchronized void start(QueueCursor cursor, long offset, boolean isCommitted) {
        if (!cursor.hasPosition()) {
            cursor.start(offset, isCommitted);
            notifyAll();
        }
    }

    /** Ends a waiting poll. Returns false if this was already done. */
    synchronized boolean close() {
        boolean wasOpen = !closed;
        closed = true;
        notifyAll();
        return wasOpen;
    }
}
