package io.waystation.broker.rate;

import io.waystation.internal.status.RateLimitCounts;
import io.waystation.spi.env.NodeClock;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The token bucket of one rate limit. It holds one second's worth of messages. A request reserves
 * its messages in advance and may overdraw the bucket, so requests of any size proceed, in the
 * order of their arrival. Thread-safe and non-blocking.
 */
public final class RateLimiter {
    /** The result of {@link #reserve} if the wait would be too long. */
    public static final long REFUSED = -1;

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long ACTIVE_NS = TimeUnit.SECONDS.toNanos(10);

    /** What a limit has done to a request. */
    public enum Effect {
        DELAYED,
        REFUSED
    }

    private final NodeClock clock;
    private final Map<Effect, Long> counts = new EnumMap<>(Effect.class);
    private int rate;

    /** The time at which all reserved messages are paid for. */
    private long paidUntilNs;

    private long activeUntilNs;

    RateLimiter(int rate, NodeClock clock) {
        this.clock = clock;
        activeUntilNs = clock.monotonicNs();
        setRate(rate);
    }

    /** Changes the rate, and forgets the debt that the previous rate has caused. */
    synchronized void setRate(int next) {
        if (next != rate) {
            rate = next;
            paidUntilNs = clock.monotonicNs() - SECOND_NS;
        }
    }

    synchronized int rate() {
        return rate;
    }

    /**
     * Reserves messages.
     *
     * @return the time to wait before using them, or {@link #REFUSED} without a reservation if it
     *     would exceed {@code waitNsMax}
     */
    public synchronized long reserve(int messages, long waitNsMax) {
        long nowNs = clock.monotonicNs();
        long debtNs = Math.max(paidUntilNs - nowNs, -SECOND_NS);
        if (debtNs > waitNsMax) {
            return REFUSED;
        }
        paidUntilNs = nowNs + debtNs + costNs(messages);
        return Math.max(0, debtNs);
    }

    /** Returns reserved messages that were not used. */
    synchronized void refund(int messages) {
        paidUntilNs -= costNs(messages);
    }

    private long costNs(int messages) {
        return messages * SECOND_NS / rate;
    }

    public synchronized void count(Effect effect) {
        counts.merge(effect, 1L, Long::sum);
        activeUntilNs = clock.monotonicNs() + ACTIVE_NS;
    }

    synchronized RateLimitCounts counts() {
        return new RateLimitCounts(
                counts.getOrDefault(Effect.DELAYED, 0L),
                counts.getOrDefault(Effect.REFUSED, 0L),
                activeUntilNs - clock.monotonicNs() > 0);
    }
}
