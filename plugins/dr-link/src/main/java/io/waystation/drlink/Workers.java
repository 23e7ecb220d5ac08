package io.waystation.drlink;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A group of threads that are stopped together. They are never interrupted, because an interrupt
 * would close the store's file channel that the thread is reading. Thread-safe.
 */
final class Workers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Workers.class);
    private static final long TIMEOUT_MS = 15_000;
    private static final long POLL_MS = 20;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    /** Starts a thread that runs a task repeatedly, with a pause after each run. */
    void repeat(String name, long pauseMs, Runnable step) {
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .name(name)
                        .start(() -> {
                            do {
                                try {
                                    step.run();
                                } catch (RuntimeException e) {
                                    LOG.error("Unexpected failure in {}", name, e);
                                    pause(TimeUnit.SECONDS.toMillis(1));
                                }
                            } while (pause(pauseMs));
                        }));
    }

    /**
     * Sleeps for the given time or until the workers are stopped. Returns false if they have been
     * stopped.
     */
    boolean pause(long ms) {
        try {
            return !stopped.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Retries an operation for as long as it fails with {@code RETRY}. When the timeout expires,
     * throws the last failure.
     */
    <T> T retry(long timeoutMs, Supplier<T> attempt) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            try {
                return attempt.get();
            } catch (WaystationException e) {
                if (e.category() != Category.RETRY
                        || System.nanoTime() - deadlineNs >= 0
                        || !pause(POLL_MS)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Waits for a future and returns its result. Rethrows its failure, and fails with {@code RETRY}
     * on a timeout.
     */
    static <T> T await(Future<T> result) {
        try {
            return result.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof WaystationException cause
                    ? cause
                    : new WaystationException(Category.ERROR, e.toString(), e);
        } catch (TimeoutException e) {
            throw new WaystationException(
                    Category.RETRY,
                    "The operation did not complete within " + TIMEOUT_MS + " ms",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WaystationException(Category.RETRY, "Interrupted", e);
        }
    }

    /** Signals the threads to stop, without waiting for them. */
    void stop() {
        stopped.countDown();
    }

    @Override
    public void close() {
        stop();
        try {
            for (Thread thread : threads) {
                thread.join(TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
