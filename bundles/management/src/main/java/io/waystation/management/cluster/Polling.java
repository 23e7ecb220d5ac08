package io.waystation.management.cluster;

import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for a committed change to take effect, also through an election. Stateless. */
public final class Polling {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private Polling() {}

    /**
     * Reads a value until it is the expected one, and returns the last value that was read.
     *
     * @throws ManagementException at once if its reason is not FAILED; otherwise, like a {@link
     *     WaystationException}, only if the read at the timeout fails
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
                // The next read may reach the new master.
            }
            LockSupport.parkNanos(INTERVAL_NS);
        }
        return read.get();
    }
}
