package io.waystation.broker.remoting;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A group's share of the threads for reads that may wait for the disk. Thread-safe. */
public final class ReaderPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderPool.class);
    private static final int RUNNING_MAX = 1 << 16;

    private final Executor threads;

    /** A permit for each read that runs; none is left when the group has closed. */
    private final Semaphore running = new Semaphore(RUNNING_MAX);

    private volatile boolean isClosed;

    /**
     * @param threads of the node, which stay open
     */
    public ReaderPool(Executor threads) {
        this.threads = threads;
    }

    /**
     * @return false when too much waits: the task will not run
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

    /** Waits for what is being read, for at most 3 s; what waits is forgotten. */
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
