package io.waystation.spi.env;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * An executor that runs tasks one at a time in submission order. It uses threads in production, and
 * the simulator's event loop in simulation. A task's exception is logged and does not affect later
 * tasks. Thread-safe.
 */
@ProviderType
public interface SerialExecutor extends AutoCloseable {

    /**
     * Queues a task. Until the executor is closed, a task that is submitted by another of its tasks
     * is always accepted.
     *
     * @return false if the queue is full or the executor is closed; the task will not run
     */
    boolean execute(Runnable task);

    /**
     * Queues a task after a delay. It never runs early.
     *
     * @param delayNs the delay; not negative
     */
    Scheduled schedule(long delayNs, Runnable task);

    /** Returns whether the caller is running in a task of this executor. */
    boolean inExecutor();

    /**
     * Returns the stack of the executor's own thread, innermost call first, or an empty list if it
     * has no such thread. It may block while that thread waits for the disk.
     */
    List<StackTraceElement> stackTrace();

    /**
     * Closes the executor: rejects new tasks, cancels delayed tasks and waits for the queued tasks
     * to finish.
     */
    @Override
    void close();

    /** A handle for cancelling a delayed task. */
    @FunctionalInterface
    interface Scheduled {
        /** Keeps the task from running if it has not started. */
        void cancel();
    }
}
