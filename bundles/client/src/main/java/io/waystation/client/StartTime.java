package io.waystation.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The moment at which a consumer began to read a topic. Immutable. */
final class StartTime {
    private final long wallMs;
    private final long monotonicNs;

    /**
     * Waits for the next millisecond. Brokers record store times in milliseconds, so a message that
     * was stored just before would otherwise count as later.
     */
    StartTime() {
        long beforeMs = System.currentTimeMillis();
        long nowMs = beforeMs;
        while (nowMs == beforeMs) {
            LockSupport.parkNanos(100_000);
            nowMs = System.currentTimeMillis();
        }
        wallMs = nowMs;
        monotonicNs = System.nanoTime();
    }

    /** Returns the moment by this machine's clock, in epoch ms. */
    long wallMs() {
        return wallMs;
    }

    /**
     * Returns the moment by a broker's clock, in epoch ms. If the two clocks agree, the result is
     * exact. Otherwise its error is at most the duration of the request.
     *
     * @param brokerMs the time that the broker reported in a response that has just arrived
     * @param requestNs the {@link System#nanoTime} at which the request was sent
     */
    long onBroker(long brokerMs, long requestNs) {
        // The margins cover the rounding of both clocks to milliseconds.
        long earliestMs = brokerMs - elapsedMs(System.nanoTime()) - 2;
        long latestMs = brokerMs - elapsedMs(requestNs) + 1;
        return wallMs >= earliestMs && wallMs <= latestMs ? wallMs : earliestMs;
    }

    private long elapsedMs(long untilNs) {
        return TimeUnit.NANOSECONDS.toMillis(untilNs - monotonicNs);
    }
}
