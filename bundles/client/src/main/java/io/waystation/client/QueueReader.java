package io.waystation.client;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads one queue for a consumer. It pulls while the buffer has space, holds unconsumed messages
 * and tracks the offset that can be committed. Thread-safe; no method blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class QueueReader {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    /** The long-poll timeout of a pull. */
    private static final long LONG_POLL_MS = 15_000;

    /**
     * The minimum prefetch buffer size per queue. It is also the initial size, until the queue's
     * share of the consumer's buffer is set.
     */
    private static final long BUFFER_BYTES_MIN = 64 * 1024;

    private static final long RETRY_MS_MAX = 1_000;
    private static final long RETRY_SOON_MS = 50;

    /**
     * The minimum duration of a pull that returns no messages. If an empty pull returns sooner, the
     * next pull is delayed to avoid a busy loop.
     */
    private static final long EMPTY_PULL_NS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    final MessageQueue queue;
    private final ClientCore core;
    private final ConsumerOptions options;
    final SubscriptionData subscription;
    private final QueueCalls calls;
    private final Deliverer deliverer;

    private volatile @Nullable String lastWarning;
    private volatile boolean leaving;
    private volatile boolean abandoned;
    private volatile boolean locked;
    private volatile long lockedUntilNs;

    // This field and the fields below are guarded by this object's monitor.
    private final ArrayDeque<Delivery> pending = new ArrayDeque<>();
    private long nextOffset;
    private long committed = -1;
    private long bufferedBytes;
    private long bufferedBytesMax = BUFFER_BYTES_MIN;

    /**
     * The bytes of consumed messages that are still in {@link #pending}, behind an unconsumed one.
     */
    private long consumedBytes;

    private boolean hasRoom = true;
    private boolean dropped;

    /** The number of consecutive failed pulls. */
    private int failures;

    QueueReader(
            ClientCore core,
            ConsumerOptions options,
            MessageQueue queue,
            SubscriptionData subscription,
            QueueCalls calls,
            Deliverer deliverer) {
        this.core = core;
        this.options = options;
        this.queue = queue;
        this.subscription = subscription;
        this.calls = calls;
        this.deliverer = deliverer;
    }

    /**
     * Starts pulling at the given offset.
     *
     * @param isCommitted false if the group has no offset yet. The start offset is then committed
     *     even if no message arrives, so that the queue's next reader does not skip what is sent in
     *     between
     */
    void start(long offset, boolean isCommitted) {
        synchronized (this) {
            nextOffset = offset;
            committed = isCommitted ? offset : -1;
        }
        pull();
    }

    /** Sets this queue's share of the consumer's buffer. */
    synchronized void setBufferLimit(long bytes) {
        bufferedBytesMax = Math.max(BUFFER_BYTES_MIN, bytes);
    }

    /** Stops pulling, delivering and committing. Running listener calls are not interrupted. */
    synchronized void drop() {
        dropped = true;
        pending.clear();
    }

    /**
     * Stops starting new deliveries, in preparation for {@link #drop}. Listener calls that are
     * already running continue, and still advance the queue's consumed offset.
     */
    void startLeaving() {
        leaving = true;
    }

    /** Returns whether this reader has stopped delivering messages to the listener. */
    boolean isLeaving() {
        return leaving || isDropped();
    }

    /** Records that the consumer has closed, and no longer waits for running listeners. */
    void abandon() {
        abandoned = true;
    }

    /**
     * Returns whether a listener's failure must be ignored. After the close it probably comes from
     * a closed resource, and the queue's next owner receives the message anyway.
     */
    boolean isAbandoned() {
        return abandoned;
    }

    /** Records that this member holds the queue's lock until {@code untilNs}. */
    void locked(long untilNs) {
        lockedUntilNs = untilNs;
        locked = true;
    }

    void unlocked() {
        locked = false;
    }

    boolean isLocked() {
        return locked && lockedUntilNs - System.nanoTime() > 0;
    }

    synchronized boolean isDropped() {
        return dropped;
    }

    private void pull() {
        long offset;
        synchronized (this) {
            if (dropped) {
                return;
            }
            hasRoom = bufferedBytes < bufferedBytesMax;
            if (!hasRoom) {
                // This queue's prefetch buffer is full. done() resumes pulling once half of the
                // buffer is free.
                return;
            }
            offset = nextOffset;
        }
        long startNs = System.nanoTime();
        calls.pull(
                        options.group(),
                        queue,
                        offset,
                        subscription,
                        new QueueCalls.PullLimits(options.pullMessages(), options.pullBytes()),
                        LONG_POLL_MS)
                .whenComplete((result, thrown) -> {
                    if (thrown == null) {
                        pulled(result, System.nanoTime() - startNs);
                    } else {
                        failed(Failures.of(thrown));
                    }
                });
    }

    private void pulled(PullResult result, long elapsedNs) {
        List<Delivery> deliveries = new ArrayList<>(result.messages().size());
        long next;
        synchronized (this) {
            if (dropped) {
                return;
            }
            failures = 0;
            // If the end offset has moved backwards, the topic was recreated, so reading restarts
            // at the beginning.
            boolean isRecreated = result.offsetMoved() && result.maxOffset() < nextOffset;
            next = isRecreated ? result.minOffset() : result.nextOffset();
            nextOffset = next;
            for (ReceivedMessage message : result.messages()) {
                Delivery delivery = new Delivery(this, message);
                pending.add(delivery);
                deliveries.add(delivery);
                bufferedBytes += options.weight(message);
            }
        }
        if (result.offsetMoved()) {
            LOG.warn("{} continues at {}: its offset was out of range", queue, next);
        }
        deliverer.deliver(this, deliveries);
        if (deliveries.isEmpty() && elapsedNs < EMPTY_PULL_NS_MIN) {
            core.schedule(this::pull, RETRY_SOON_MS);
        } else {
            pull();
        }
    }

    private void failed(WaystationException failure) {
        if (isDropped() || core.isClosed()) {
            return;
        }
        warnOnce(failure);
        core.routes().refreshAfterFailure(queue.topic());
        if (failure.failure() == Failure.NOT_FOUND) {
            // Send a heartbeat to register the group's subscription again, in case the broker has
            // restarted and lost it.
            core.membership().heartbeat();
        }
        core.schedule(this::pull, retryMs(failure.failure()));
    }

    private synchronized long retryMs(Failure failure) {
        failures++;
        switch (failure) {
            case OVERLOADED:
                return RETRY_SOON_MS;
            case REFUSED:
                return RETRY_MS_MAX;
            default:
                return ClientCore.backoffMs(failures, RETRY_MS_MAX);
        }
    }

    /**
     * Logs a failed pull. A pull that the broker refuses is retried every second, so each distinct
     * refusal is logged as a warning only once. Other failures are transient and are logged at
     * debug level.
     */
    private void warnOnce(WaystationException failure) {
        String message = Failures.message(failure);
        if (failure.failure() == Failure.REFUSED && !message.equals(lastWarning)) {
            LOG.warn("{} cannot be pulled: {}", queue, message);
            lastWarning = message;
        } else {
            LOG.debug("pull of {} failed", queue, failure);
        }
    }

    /** Marks a message as consumed, and resumes pulling if enough buffer space is free. */
    void done(Delivery delivery) {
        boolean pullAgain;
        synchronized (this) {
            delivery.done = true;
            int weight = options.weight(delivery.message);
            bufferedBytes -= weight;
            consumedBytes += weight;
            removeConsumed();
            pullAgain = !hasRoom && bufferedBytes <= bufferedBytesMax / 2;
            hasRoom |= pullAgain;
        }
        if (pullAgain) {
            pull();
        }
    }

    private void removeConsumed() {
        for (Delivery first = pending.peek(); first != null && first.done; first = pending.peek()) {
            pending.poll();
            consumedBytes -= options.weight(first.message);
        }
        // Pulls continue while a listener is stuck on one message, so its successors would pile up.
        if (consumedBytes > bufferedBytesMax) {
            pending.removeIf(delivery -> delivery.done);
            consumedBytes = 0;
        }
    }

    /** Returns the offset of the first unconsumed message. */
    synchronized long consumedOffset() {
        Delivery first = pending.peek();
        return first == null ? nextOffset : first.message.offset();
    }

    /**
     * Returns the offset to commit, or null if it is already committed or this reader was dropped.
     */
    synchronized @Nullable Long uncommitted() {
        long offset = consumedOffset();
        return dropped || offset == committed ? null : offset;
    }

    synchronized void committed(long offset) {
        committed = offset;
    }

    /** Returns the unconsumed deliveries, possibly with some consumed ones among them. */
    synchronized List<Delivery> pending() {
        return new ArrayList<>(pending);
    }
}
