package io.waystation.broker.remoting;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Runs one group's potentially blocking disk reads on the node's shared reader threads.
 * Thread-safe.
 */
public final class ReaderPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderPool.class);
    private static final int RUNNING_MAX = 1 << 16;

    private final Executor threads;

    /**
     * Each running read holds one permit. {@link #close} acquires all permits to wait for those
     * reads.
     */
    private final Semaphore running = new Semaphore(RUNNING_MAX);

    private volatile boolean isClosed;

    /**
     * Creates a pool.
     *
     * @param threads the node's reader threads, which this pool does not shut down
     */
    public ReaderPool(Executor threads) {
        this.threads = threads;
    }

    /**
     * Submits a disk read to the reader threads.
     *
     * @return false if the task queue is full and the read will not run
     */
    public boolean execute(Runnable task) {
        try {
            threads.execute(() -> run(task));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    private void run(Runnable task) {
        if (isClosed || !running.tryAcquire()) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("A read failed", e);
        } finally {
            running.release();
        }
    }

    /** Waits up to 3 s for running reads to finish. Queued reads are dropped. */
    @Override
    public void close() {
        isClosed = true;
        try {
            if (!running.tryAcquire(RUNNING_MAX, 3, TimeUnit.SECONDS)) {
                LOG.warn("A disk read is still running after shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
