package io.waystation.jms.session;

import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.ConnectionUrl;
import io.waystation.jms.link.Request;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

import javax.jms.ExceptionListener;
import javax.jms.JMSException;

/**
 * Buffers the messages that a consumer has received but not yet passed to the application, and
 * manages the consumer's flow-control credit. Guarded by the connection's mutex.
 *
 * <p>Credit is granted to the broker only when the application requests a message. The prefetch
 * window starts at one message and grows while the application consumes quickly. Messages that wait
 * too long in the buffer are returned to the broker. An idle, slow or short-lived consumer
 * therefore does not withhold messages from other consumers.
 */
final class PrefetchBuffer {

    /**
     * The prefetch window grows by one message each time the application has consumed this many
     * messages.
     */
    private static final int GROWTH_DIVISOR = 4;

    /**
     * From this size on, the window changes by one with each message, so a round trip doubles it.
     */
    private static final int PROVEN_WINDOW = 8;

    /** The minimum of {@link #waitMaxNs}. */
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Returning messages is not worthwhile unless they wait for this many round trips. */
    private static final int WAIT_ROUND_TRIPS = 4;

    /** The window is sized so that messages wait for about this fraction of the maximum. */
    private static final int TARGET_DIVISOR = 4;

    private final BrokerLink link;
    private final ConnectionUrl url;
    private final int prefetchMax;
    private final long consumerNumber;
    private final Runnable onChange;
    private final ExceptionListener onRefusal;
    private final Deque<Buffered> deliveries = new ArrayDeque<>();

    // The used part of the prefetch window, in messages and in bytes. It consists of the buffered
    // messages and the credit that the broker has not used yet.
    private int outstanding;
    private long outstandingBytes;

    private int streak;
    private boolean isProcessing;
    private long lastTakenNs;
    private long lastWaitNs;
    private long lastTakenId;
    private int recallsInFlight;
    private boolean isDraining;
    private boolean isAwaited;
    private @Nullable JMSException refusal;

    private static final class Buffered {
        final JmsFields delivery;
        final long arrivedNs = System.nanoTime();

        Buffered(JmsFields delivery) {
            this.delivery = delivery;
        }
    }

    PrefetchBuffer(
            BrokerLink link,
            ConnectionUrl url,
            int prefetchMax,
            long consumerNumber,
            Runnable onChange,
            ExceptionListener onRefusal) {
        this.link = link;
        this.url = url;
        this.prefetchMax = prefetchMax;
        this.consumerNumber = consumerNumber;
        this.onChange = onChange;
        this.onRefusal = onRefusal;
    }

    void add(JmsFields delivery) {
        if (recallsInFlight == 0) {
            deliveries.add(new Buffered(delivery));
            onChange.run();
        }
    }

    /**
     * Requests more messages if the prefetch window has room, and returns whether at least one
     * message is buffered.
     */
    boolean fill() {
        if (isProcessing) {
            isProcessing = false;
            adaptWindow(System.nanoTime() - lastTakenNs);
        }
        if (canGrant()
                && refusal == null
                && (outstanding <= window() / 2 || outstandingBytes <= url.prefetchBytes() / 2)) {
            Request flow = link.submit(JmsOperation.FLOW, grant());
            flow.whenDone(() -> noteRefusal(flow));
        }
        return !deliveries.isEmpty();
    }

    private void adaptWindow(long processingNs) {
        long targetNs = waitMaxNs() / TARGET_DIVISOR;
        int step = window() < PROVEN_WINDOW ? 1 : GROWTH_DIVISOR;
        if (processingNs > waitMaxNs()) {
            streak /= 2;
        } else if (processingNs > targetNs || lastWaitNs > targetNs) {
            streak = Math.max(0, streak - step);
        } else {
            streak = Math.min(streak + step, GROWTH_DIVISOR * prefetchMax);
        }
    }

    /** Returns how long a message may wait in the buffer before it is returned to the broker. */
    private long waitMaxNs() {
        return Math.max(WAIT_NS, WAIT_ROUND_TRIPS * link.responseTimes().roundTripNs());
    }

    /**
     * Returns the buffered messages if they have waited too long, so that other consumers get them.
     */
    void giveBackIfStale(long nowNs) {
        Buffered oldest = deliveries.peekFirst();
        if (oldest != null && nowNs - oldest.arrivedNs > waitMaxNs() && canGrant() && !isAwaited) {
            giveBack(JmsOperation.RECALL);
        }
    }

    /**
     * Sets whether a receive call waits for the result of a {@link #drain}. That result must stay
     * in the buffer even if the call's thread is stalled, or the call would find no message.
     */
    void setAwaited(boolean awaited) {
        isAwaited = awaited;
    }

    private void noteRefusal(Request flow) {
        try {
            flow.awaitCleanup();
        } catch (JMSException e) {
            if (refusal == null && recallsInFlight == 0) {
                refusal = e;
                clearCredit();
                onRefusal.onException(e);
                onChange.run();
            }
        }
    }

    /**
     * Throws the recorded error if the broker has rejected a credit grant, for example because a
     * permission was revoked. The error is then cleared, so that the next call can retry.
     */
    void checkNotRefused() throws JMSException {
        JMSException reason = refusal;
        refusal = null;
        if (reason != null) {
            throw reason;
        }
    }

    JmsFields take() {
        Buffered oldest = deliveries.remove();
        JmsFields delivery = oldest.delivery;
        outstanding--;
        outstandingBytes -= sizeOf(delivery);
        lastTakenId = delivery.get(JmsField.DELIVERY_ID);
        lastTakenNs = System.nanoTime();
        lastWaitNs = lastTakenNs - oldest.arrivedNs;
        isProcessing = true;
        // Check only after taking one, or a slow listener could starve the others of its session.
        giveBackIfStale(lastTakenNs);
        return delivery;
    }

    /** Puts a message back at the head of the buffer, which undoes the last {@link #take}. */
    void putBack(JmsFields delivery) {
        deliveries.addFirst(new Buffered(delivery));
        outstanding++;
        outstandingBytes += sizeOf(delivery);
        lastTakenId = delivery.get(JmsField.DELIVERY_ID) - 1;
    }

    /**
     * Requests the messages that are available now, and cancels any unused credit. Call it only if
     * {@link #canGrant} is true.
     */
    Request drain() {
        Request request = link.submit(JmsOperation.FLOW, grant().with(JmsField.DRAIN, true));
        isDraining = true;
        request.whenDone(() -> {
            isDraining = false;
            clearCredit();
            onChange.run();
        });
        return request;
    }

    /**
     * Returns the buffered messages to the broker, with {@code RECALL} or {@code CLOSE_CONSUMER}.
     */
    Request giveBack(JmsOperation operation) {
        deliveries.clear();
        clearCredit();
        streak = 0;
        recallsInFlight++;
        Request request =
                link.submit(operation, request().with(JmsField.LAST_DELIVERY, lastTakenId));
        request.whenDone(() -> {
            recallsInFlight--;
            onChange.run();
        });
        return request;
    }

    void onConnected(boolean hasExpired) {
        if (hasExpired) {
            deliveries.clear();
            lastTakenId = 0;
        }
        refusal = null;
        clearCredit();
    }

    boolean isEmpty() {
        return deliveries.isEmpty();
    }

    /**
     * Returns whether flow-control credit may be granted to the broker. It must not be granted
     * while a recall or drain request is in flight, because those reset the credit.
     */
    boolean canGrant() {
        return recallsInFlight == 0 && !isDraining;
    }

    private int window() {
        return Math.max(1, streak / GROWTH_DIVISOR);
    }

    private JmsFields grant() {
        int count = Math.max(0, window() - outstanding);
        long bytes = Math.max(0, url.prefetchBytes() - outstandingBytes);
        outstanding += count;
        outstandingBytes += bytes;
        return request().with(JmsField.COUNT, count).with(JmsField.BYTES, bytes);
    }

    private void clearCredit() {
        outstanding = deliveries.size();
        outstandingBytes = deliveries.stream().mapToLong(each -> sizeOf(each.delivery)).sum();
    }

    private JmsFields request() {
        return new JmsFields().with(JmsField.CONSUMER, consumerNumber);
    }

    private static long sizeOf(JmsFields delivery) {
        return delivery.get(JmsField.MESSAGE).length;
    }
}
