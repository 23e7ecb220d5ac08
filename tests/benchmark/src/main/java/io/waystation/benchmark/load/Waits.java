package io.waystation.benchmark.load;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Bounded waits, so that a lost message or response ends a benchmark with an exception. */
public final class Waits {
    public static final Duration LIMIT = Duration.ofMinutes(3);

    private Waits() {}

    public static void acquire(Semaphore arrivals, int count) {
        try {
            if (!arrivals.tryAcquire(count, LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("A message or response did not arrive");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public static void await(CountDownLatch left) throws InterruptedException {
        if (!left.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException(left.getCount() + " messages did not arrive");
        }
    }
}
