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
 * Reads one queue for a consumer: pulls while there is room, keeps what is not consumed, knows the
 * offset that can be committed. Any thread; nothing blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class QueueReader {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    /** How long a broker may hold a pull when there is nothing. */
    private static final long HOLD_MS = 15_000;

    /** So much is held in any case; and no more before the queue's share is known. */
    private static final long HELD_BYTES_MIN = 64 * 1024;

    private static final long RETRY_MS_MAX = 1_000;
    private static final long RETRY_SOON_MS = 50;

    /** A pull that found nothing and was not held is not repeated at once. */
    private static final long HELD_NS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    final MessageQueue queue;
    private final ClientCore core;
    private final ConsumerOptions options;
    private final SubscriptionData subscription;
    private final QueueCalls calls;
    private final Deliverer deliverer;

    private volatile @Nullable String warned;
    private volatile boolean leaving;
    private volatile boolean locked;
    private volatile long lockedUntilNs;

    // Guarded by this.
    private final ArrayDeque<Delivery> open = new ArrayDeque<>();
    private long nextOffset;
    private long committed = -1;
    private long heldBytes;
    private long heldBytesMax = HELD_BYTES_MIN;
    private boolean hasRoom = true;
    private boolean dropped;

    /** Pulls that failed since one did not. */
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

    /** Begins to pull. */
    void start(long offset) {
        synchronized (this) {
            nextOffset = offset;
            committed = offset;
        }
        pull();
    }

    /** This queue's share of the consumer's buffer. */
    synchronized void bound(long bytes) {
        heldBytesMax = Math.max(HELD_BYTES_MIN, bytes);
    }

    /** Pulls no more, delivers no more, commits no more; what runs, runs on. */
    synchronized void drop() {
        dropped = true;
        open.clear();
    }

    /** Delivers no more, as before a {@link #drop}; what runs, runs on and still counts. */
    void startLeaving() {
        leaving = true;
    }

    /** True: nothing is to be delivered any more. */
    boolean isLeaving() {
        return leaving || isDropped();
    }

    /** The broker has given this member the lock of the queue until then. */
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
            hasRoom = heldBytes < heldBytesMax;
            if (!hasRoom) {
                // Whoever finishes enough of it pulls again.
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
                        HOLD_MS)
                .whenComplete(
                        (result, thrown) -> {
                            if (thrown == null) {
                                pulled(result, System.nanoTime() - startNs);
                            } else {
                                failed(Failures.of(thrown));
                            }
                        });
    }

    private void pulled(PullResult result, long tookNs) {
        List<Delivery> deliveries = new ArrayList<>(result.messages().size());
        long next;
        synchronized (this) {
            if (dropped) {
                return;
            }
            failures = 0;
            // A queue that ends earlier than before is another one: its topic was made anew.
            boolean isAnew = result.offsetMoved() && result.maxOffset() < nextOffset;
            next = isAnew ? result.minOffset() : result.nextOffset();
            nextOffset = next;
            for (ReceivedMessage message : result.messages()) {
                Delivery delivery = new Delivery(this, message);
                open.add(delivery);
                deliveries.add(delivery);
                heldBytes += message.heldBytes();
            }
        }
        if (result.offsetMoved()) {
            LOG.warn("{} continues at {}: its offset was out of range", queue, next);
        }
        deliverer.deliver(this, deliveries);
        if (deliveries.isEmpty() && tookNs < HELD_NS_MIN) {
            core.later(this::pull, RETRY_SOON_MS);
        } else {
            pull();
        }
    }

    private void failed(WaystationException failure) {
        if (isDropped() || core.isClosed()) {
            return;
        }
        warnOnce(failure);
        core.routes().renew(queue.topic());
        if (failure.failure() == Failure.NOT_FOUND) {
            // A broker that has started anew has not heard of the group yet.
            core.membership().heartbeat();
        }
        core.later(this::pull, retryMs(failure.failure()));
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

    /** What is refused is refused again, each second: it is told once, as others come and go. */
    private void warnOnce(WaystationException failure) {
        String message = Failures.message(failure);
        if (failure.failure() == Failure.REFUSED && !message.equals(warned)) {
            LOG.warn("{} cannot be pulled: {}", queue, message);
            warned = message;
        } else {
            LOG.debug("pull of {} failed", queue, failure);
        }
    }

    /** A message is consumed. */
    void done(Delivery delivery) {
        boolean pullAgain;
        synchronized (this) {
            delivery.done = true;
            for (Delivery first = open.peek(); first != null && first.done; first = open.peek()) {
                open.poll();
            }
            heldBytes -= delivery.message.heldBytes();
            pullAgain = !hasRoom && heldBytes <= heldBytesMax / 2;
            hasRoom |= pullAgain;
        }
        if (pullAgain) {
            pull();
        }
    }

    /** The offset of the first message that is not consumed. */
    synchronized long consumedOffset() {
        Delivery first = open.peek();
        return first == null ? nextOffset : first.message.offset();
    }

    /** The offset to commit, or null if it is committed or no longer this reader's. */
    synchronized @Nullable Long uncommitted() {
        long offset = consumedOffset();
        return dropped || offset == committed ? null : offset;
    }

    synchronized void committed(long offset) {
        committed = offset;
    }
}
