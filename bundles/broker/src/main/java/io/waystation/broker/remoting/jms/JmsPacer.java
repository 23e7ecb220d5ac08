package io.waystation.broker.remoting.jms;

import io.waystation.broker.rate.RateLimiter;
import io.waystation.broker.rate.RateLimits;
import io.waystation.broker.rate.SendDebts;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/**
 * Slows down the sends of one JMS connection by delaying their responses. The requests themselves
 * run at once. They must run in order, so a waiting one would hold back the acknowledgements of
 * other sessions, and keep its messages in memory. Thread-safe and non-blocking.
 */
final class JmsPacer {
    /**
     * The estimated memory use of a delayed response. It makes reading pause for a client that
     * ignores the protocol's window.
     */
    private static final int RESPONSE_BYTES = 256;

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** Half of the time for which clients wait for a sign of life from the broker. */
    private static final int SILENT_CHECKS_MAX = 5;

    private final RateLimits limits;
    private final LongConsumer memory;
    private final SendDebts debts;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private final AtomicInteger silentChecks = new AtomicInteger();

    /**
     * Creates the pacer of a connection.
     *
     * @param memory receives each change of the memory that the delayed responses use
     */
    JmsPacer(RateLimits limits, LongConsumer memory) {
        this.limits = limits;
        this.memory = memory;
        debts = new SendDebts(limits);
    }

    /** Notes that the client is alive, and returns the request's messages for each rate limit. */
    Map<RateLimiter, Integer> received(
            String certificateUser, RemotingCommand request, JmsFields fields) {
        silentChecks.lazySet(0);
        List<byte[]> envelopes = fields.find(JmsField.MESSAGES);
        String user = envelopes == null ? null : limits.limitedSender(certificateUser, request);
        if (envelopes == null || user == null) {
            return Map.of();
        }
        Map<RateLimiter, Integer> messages = new HashMap<>();
        for (byte[] envelope : envelopes) {
            RateLimiter limiter = limiterOf(user, envelope);
            if (limiter != null) {
                messages.merge(limiter, 1, Integer::sum);
            }
        }
        return messages;
    }

    private @Nullable RateLimiter limiterOf(String user, byte[] envelope) {
        try {
            JmsAddress destination = JmsFields.peek(envelope, JmsField.DESTINATION);
            // Temporary destinations carry replies, which no rate limit covers.
            return destination == null || destination.isTemporary()
                    ? null
                    : limits.ofSender(user, destination.name());
        } catch (WireException e) {
            // The request fails when it runs, which records the outcome for a retry.
            return null;
        }
    }

    /**
     * Responds to a request that has succeeded, once each limit has caught up with its messages.
     */
    void respond(Map<RateLimiter, Integer> messages, Runnable respond) {
        AtomicInteger unpaid = new AtomicInteger(messages.size());
        memory.accept(RESPONSE_BYTES);
        Runnable paid =
                () -> {
                    if (unpaid.decrementAndGet() == 0) {
                        memory.accept(-RESPONSE_BYTES);
                        respond.run();
                    }
                };
        messages.forEach((limiter, count) -> {
            if (debts.charge(limiter, count, paid)) {
                paid.run();
            }
        });
        checkLater();
    }

    /** Sends all delayed responses now. */
    void flush() {
        debts.forgiveAll();
    }

    private void checkLater() {
        if (!debts.isEmpty() && isChecking.compareAndSet(false, true)) {
            limits.schedule(CHECK_NS, this::check);
        }
    }

    /**
     * Keeps the connection alive. A client whose window is full of unanswered requests sends no
     * heartbeats, so both sides would time out. It gets responses early, twice as many with each
     * check, until it sends again.
     */
    private void check() {
        int overdue = silentChecks.incrementAndGet() - SILENT_CHECKS_MAX;
        if (overdue >= 0) {
            debts.forgive(1 << Math.min(overdue, Integer.SIZE - 2));
        }
        isChecking.set(false);
        checkLater();
    }
}
