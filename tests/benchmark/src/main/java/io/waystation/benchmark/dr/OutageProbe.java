package io.waystation.benchmark.dr;

import io.waystation.client.WaystationException;
import io.waystation.system.client.ClientFailure;

import org.awaitility.Awaitility;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import javax.jms.JMSRuntimeException;

/**
 * Measures outages by sending a message every 20 ms and recording the longest time between two
 * acknowledgements. Thread-safe.
 */
final class OutageProbe implements AutoCloseable {
    private static final long INTERVAL_NS = 20_000_000;
    private static final int SENDS_UNTIL_RECOVERED = 50;

    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong longestNs = new AtomicLong();
    private volatile boolean isClosed;

    OutageProbe(BooleanSupplier send) {
        Thread.ofPlatform().daemon().start(() -> run(send));
    }

    private void run(BooleanSupplier send) {
        long lastNs = System.nanoTime();
        while (!isClosed) {
            if (succeeds(send)) {
                long nowNs = System.nanoTime();
                longestNs.accumulateAndGet(nowNs - lastNs, Math::max);
                lastNs = nowNs;
                acknowledged.incrementAndGet();
            }
            LockSupport.parkNanos(INTERVAL_NS);
        }
    }

    private static boolean succeeds(BooleanSupplier send) {
        try {
            return send.getAsBoolean();
        } catch (WaystationException | ClientFailure | JMSRuntimeException e) {
            return false;
        }
    }

    /**
     * Waits until sends succeed, and returns the longest outage since the previous call in seconds.
     */
    double awaitRecovery() {
        long target = acknowledged.get() + SENDS_UNTIL_RECOVERED;
        Awaitility.await().atMost(Deployment.TIMEOUT).until(() -> acknowledged.get() >= target);
        return longestNs.getAndSet(0) / 1e9;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
