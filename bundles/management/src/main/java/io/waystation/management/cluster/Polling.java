package io.waystation.management.cluster;

import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Polls until a committed change has taken effect, tolerating the temporary failures that an
 * election causes. Stateless.
 */
public final class Polling {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private Polling() {}

    /**
     * Reads a value until it is the expected one or the timeout expires, and returns the last value
     * that was read. A read that throws FAILED or a {@link WaystationException} is retried. Such an
     * exception is propagated only from the final read, after the timeout.
     *
     * @throws ManagementException immediately if a read fails with a reason other than FAILED
     */
    public static <T> T until(Supplier<T> read, Predicate<T> isExpected, long timeoutNs) {
        long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < timeoutNs && !Thread.currentThread().isInterrupted()) {
            try {
                T value = read.get();
                if (isExpected.test(value)) {
                    return value;
                }
            } catch (ManagementException e) {
                if (e.reason() != Reason.FAILED) {
                    throw e;
                }
            } catch (WaystationException brokerUnavailable) {
                // Ignore the failure and retry, because the broker may be unavailable only until a
                // new master has been elected.
            }
            LockSupport.parkNanos(INTERVAL_NS);
        }
        return read.get();
    }
}
