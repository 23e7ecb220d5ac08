package io.waystation.jms.session;

import static java.util.Objects.requireNonNull;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.Mutex;
import io.waystation.jms.link.Request;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;

import javax.jms.JMSException;

/**
 * A session's sends outside transactions. Like {@link BlockedRequests}, it repeats those that find
 * a destination full. Asynchronous sends are pipelined, so each names its predecessor, and the
 * broker blocks it if it has blocked that one. Whichever thread waits for a send also repeats the
 * sends before it.
 *
 * <p>While a send is in flight, further asynchronous ones are collected in a batch. If the broker
 * refuses a batch, its sends are repeated singly, so that each gets its own outcome. Thread-safe.
 */
final class OrderedSends {
    private static final int BURST_MAX = 1_024;
    private static final int BATCH_BYTES_MAX = 60_000;

    private final BrokerLink link;
    private final SendCredit credit;
    private final BooleanSupplier isClosing;
    private final Condition changed;

    /** Lets the broker count the sessions that have credit. */
    private final long number;

    /** The sends without a final outcome, in order. */
    private final Deque<Send> open = new ArrayDeque<>();

    /** How many sends to repeat at once. It doubles while the destination has room. */
    private int burst = 1;

    /** The last sends of {@link #open} while they are being collected; otherwise empty. */
    private List<Send> batch = new ArrayList<>();

    private int batchBytes;

    private static final class Send {
        final List<byte[]> envelopes;
        final SendCredit.@Nullable Claim claim;
        final long startNs = System.nanoTime();

        /** The latest attempt; null before the first. */
        volatile @Nullable Request request;

        boolean needsAttempt = true;
        boolean isFinal;
        long nextAttemptNs = startNs;

        Send(List<byte[]> envelopes, SendCredit.@Nullable Claim claim) {
            this.envelopes = envelopes;
            this.claim = claim;
        }
    }

    /**
     * Creates an instance for one session.
     *
     * @param isClosing returns whether the session is being closed; called with the mutex held
     */
    OrderedSends(BrokerLink link, SendCredit credit, BooleanSupplier isClosing) {
        this.credit = credit;
        this.link = link;
        this.isClosing = isClosing;
        changed = link.mutex().newCondition();
        number = link.nextNumber();
    }

    /**
     * Starts a send. The caller holds the mutex, and must run the returned action without it.
     *
     * @param isSynchronous whether a blocked send fails when its thread is interrupted or its
     *     session closes. An asynchronous one does not, because closing must wait for it
     * @return an action that waits for the outcome
     */
    JmsExceptions.Action start(
            List<byte[]> envelopes, boolean isSynchronous, SendCredit.@Nullable Claim claim) {
        int bytes = 0;
        for (byte[] envelope : envelopes) {
            bytes += envelope.length;
        }
        boolean mayCollect = !isSynchronous && bytes <= BATCH_BYTES_MAX && link.acceptsBatches();
        if (!batch.isEmpty() && (!mayCollect || batchBytes + bytes > BATCH_BYTES_MAX)) {
            link.submitDeferred();
        }
        Send previous = open.peekLast();
        Send send = new Send(envelopes, claim);
        open.add(send);
        if (previous != null && previous.needsAttempt) {
            return () -> await(send, isSynchronous);
        }
        if (previous != null && mayCollect) {
            collect(send, bytes, previous);
        } else {
            submit(Collections.singletonList(send), previous);
        }
        return () -> await(send, isSynchronous);
    }

    private void collect(Send send, int bytes, Send previous) {
        if (batch.isEmpty()) {
            link.defer(requireNonNull(previous.request), this::submitBatch);
        }
        send.needsAttempt = false;
        batch.add(send);
        batchBytes += bytes;
    }

    private void submitBatch() {
        Send previous = lastBeforeBatch();
        List<Send> sends = batch;
        batch = new ArrayList<>();
        batchBytes = 0;
        if (previous != null && previous.needsAttempt) {
            sends.forEach(send -> send.needsAttempt = true);
            changed.signalAll();
        } else {
            submit(sends, previous);
        }
    }

    /**
     * The send that the batch has waited for may have been rejected while earlier ones are open.
     */
    private @Nullable Send lastBeforeBatch() {
        Iterator<Send> sends = open.descendingIterator();
        batch.forEach(collected -> sends.next());
        return sends.hasNext() ? sends.next() : null;
    }

    private void await(Send send, boolean isSynchronous) throws JMSException {
        Request attempt = send.request;
        if (attempt == null || isBlocked(attempt)) {
            awaitRoom(send, isSynchronous).await();
        }
    }

    /** Waits for an attempt, and throws if it has failed for good. */
    private static boolean isBlocked(Request request) throws JMSException {
        try {
            request.await();
            return false;
        } catch (JMSException e) {
            if (BrokerErrors.errorOf(e) != JmsError.BLOCKED) {
                throw e;
            }
            return true;
        }
    }

    private void submit(List<Send> sends, @Nullable Send previous) {
        List<byte[]> envelopes = new ArrayList<>(sends.size());
        Set<JmsAddress> claimed = new HashSet<>();
        boolean isCredited = true;
        for (Send send : sends) {
            envelopes.addAll(send.envelopes);
            if (send.claim != null) {
                claimed.add(send.claim.destination);
            }
            isCredited &= send.claim != null && send.claim.isCovered;
        }
        Long after = previous == null ? null : requireNonNull(previous.request).sequence();
        JmsFields fields =
                new JmsFields()
                        .with(JmsField.MESSAGES, envelopes)
                        .with(JmsField.BATCH, sends.size() > 1 ? true : null)
                        .with(JmsField.CREDIT, claimed.isEmpty() ? null : true)
                        .with(JmsField.STREAM, claimed.isEmpty() ? null : number)
                        .with(JmsField.CREDITED, isCredited ? true : null)
                        .with(JmsField.AFTER, after)
                        .with(JmsField.BLOCKED_MS, BlockedRequests.waitedMs(sends.get(0).startNs));
        Request request = link.submit(JmsOperation.SEND, fields);
        for (Send send : sends) {
            send.request = request;
            send.needsAttempt = false;
        }
        request.whenDone(() -> {
            claimed.forEach(destination ->
                    credit.update(destination, request.result().is(JmsField.CREDIT)));
            onResponse(sends, request, previous == null);
        });
    }

    private void onResponse(List<Send> sends, Request request, boolean wasFirst) {
        boolean isBlocked = request.error() == JmsError.BLOCKED;
        for (Send send : sends) {
            if (isBlocked) {
                send.needsAttempt = true;
            } else {
                send.isFinal = true;
                open.remove(send);
            }
        }
        // A send behind another may have been blocked only to keep the order.
        if (isBlocked && wasFirst && sends.size() == 1) {
            Send send = sends.get(0);
            send.nextAttemptNs = System.nanoTime() + BlockedRequests.pauseNs(send.startNs);
            burst = 1;
        }
        changed.signalAll();
    }

    /** Repeats the blocked sends up to the given one, and returns its final attempt. */
    private Request awaitRoom(Send send, boolean mayGiveUp) throws JMSException {
        boolean isInterrupted = false;
        try (Mutex.Hold hold = link.mutex().hold()) {
            while (!send.isFinal) {
                if (mayGiveUp && send.needsAttempt && (isInterrupted || isClosing.getAsBoolean())) {
                    throw giveUp(send);
                }
                Send head = open.getFirst();
                long pauseNs = head.nextAttemptNs - System.nanoTime();
                if (!head.needsAttempt) {
                    changed.awaitUninterruptibly();
                } else if (pauseNs <= 0) {
                    repeatBurst();
                } else {
                    try {
                        changed.awaitNanos(pauseNs);
                    } catch (InterruptedException e) {
                        isInterrupted = true;
                    }
                }
            }
            return requireNonNull(send.request);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private JMSException giveUp(Send send) {
        open.remove(send);
        changed.signalAll();
        return BrokerErrors.toException(
                JmsError.FULL.exception(
                        "The message was not sent: a destination is full, and the wait was"
                                + " interrupted or the session was closed"));
    }

    private void repeatBurst() {
        link.submitDeferred();
        List<Send> sends = new ArrayList<>();
        for (Send send : open) {
            if (!send.needsAttempt || sends.size() == burst) {
                break;
            }
            sends.add(send);
        }
        burst = Math.min(BURST_MAX, 2 * burst);
        Send previous = null;
        for (Send send : sends) {
            submit(Collections.singletonList(send), previous);
            previous = send.isFinal ? previous : send;
        }
    }
}
