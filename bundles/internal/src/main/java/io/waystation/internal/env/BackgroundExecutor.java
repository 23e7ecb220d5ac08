package io.waystation.internal.env;

import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * A serial executor for occasional work, which holds a thread only while it has tasks to run. Tasks
 * may block, and then delay no other executor. Consecutive tasks may run on different threads, but
 * each sees the effects of the previous one. Thread-safe.
 *
 * <p>Do not use it for leases, heartbeats or work per message: a task may have to wait for a thread
 * to be created.
 */
public final class BackgroundExecutor implements SerialExecutor {

    private final String name;
    private final int tasksMax;
    private final BiConsumer<String, Throwable> failures;

    /** Completes when the executor is closed and its last task has ended. */
    private final CompletableFuture<Boolean> terminated = new CompletableFuture<>();

    // The following fields are guarded by the lock.
    private final Object lock = new Object();
    private final Queue<Entry> queue = new ArrayDeque<>();
    private final Set<Timer> timers = new HashSet<>();
    private int limitedTasks;
    private boolean hasWorker;
    private volatile @Nullable Thread worker;
    private volatile boolean isClosed;

    /**
     * A queued task.
     *
     * @param isLimited whether it counts towards the capacity; timers and the executor's own tasks
     *     do not, because they must never be rejected
     */
    private record Entry(Runnable task, boolean isLimited) {}

    /**
     * Creates an executor, which the caller must close.
     *
     * @param name the name of a thread while it runs this executor's tasks
     * @param tasksMax the queue capacity
     * @param failures receives the name and the exception of each failed task
     */
    public BackgroundExecutor(String name, int tasksMax, BiConsumer<String, Throwable> failures) {
        this.name = name;
        this.tasksMax = tasksMax;
        this.failures = failures;
    }

    @Override
    public boolean execute(Runnable task) {
        return add(new Entry(task, !inExecutor()));
    }

    @Override
    public Scheduled schedule(long delayNs, Runnable task) {
        Timer timer = new Timer(task);
        synchronized (lock) {
            if (!isClosed) {
                timers.add(timer);
                timer.alarm = SharedThreads.schedule(delayNs, () -> add(new Entry(timer, false)));
            }
        }
        return timer;
    }

    /** Runs a task after a delay, and again after each pause until closed, even if it throws. */
    public void repeat(Duration delay, Duration pause, Runnable task) {
        schedule(
                delay.toNanos(),
                () -> {
                    try {
                        task.run();
                    } finally {
                        repeat(pause, pause, task);
                    }
                });
    }

    @Override
    public boolean inExecutor() {
        return Thread.currentThread() == worker;
    }

    /** Returns whether the executor has been closed. A task may still be running. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        shutdown();
        if (!inExecutor()) {
            terminated.join();
        }
    }

    @Override
    public List<StackTraceElement> stackTrace() {
        return List.of();
    }

    /**
     * Closes the executor, discards the queued tasks and interrupts the running one.
     *
     * @param timeout how long to wait for the running task; may be zero
     * @return false if the task is still running
     */
    public boolean abort(Duration timeout) {
        synchronized (lock) {
            shutdown();
            queue.clear();
            // Under the lock, the thread cannot have moved on to another executor.
            Thread running = worker;
            if (running != null) {
                running.interrupt();
            }
        }
        return awaitTermination(timeout);
    }

    /**
     * Waits until the executor is closed and its last task has ended.
     *
     * @return false if the timeout has expired or the caller was interrupted first
     */
    public boolean awaitTermination(Duration timeout) {
        try {
            return terminated.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return terminated.isDone();
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
    }

    /** Closes the executor like {@link #close}, but does not wait for the queued tasks. */
    public void shutdown() {
        synchronized (lock) {
            isClosed = true;
            Set.copyOf(timers).forEach(Timer::cancel);
            if (!hasWorker) {
                terminated.complete(true);
            }
        }
    }

    private boolean add(Entry entry) {
        synchronized (lock) {
            if (isClosed || (entry.isLimited && limitedTasks >= tasksMax)) {
                return false;
            }
            limitedTasks += entry.isLimited ? 1 : 0;
            queue.add(entry);
            if (hasWorker) {
                return true;
            }
            hasWorker = true;
        }
        SharedThreads.start(this::work);
        return true;
    }

    private void work() {
        Thread thread = Thread.currentThread();
        thread.setName(name);
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                failures.accept(name, e);
            }
        }
        thread.setName(SharedThreads.IDLE_NAME);
    }

    /** Returns the next task, or releases the calling thread and returns null. */
    private @Nullable Runnable next() {
        synchronized (lock) {
            Entry entry = queue.poll();
            if (entry != null) {
                limitedTasks -= entry.isLimited ? 1 : 0;
                worker = Thread.currentThread();
                return entry.task;
            }
            worker = null;
            hasWorker = false;
            if (isClosed) {
                terminated.complete(true);
            }
            return null;
        }
    }

    /** A delayed task. It runs only if it is still in the set of timers. */
    private final class Timer implements Runnable, Scheduled {
        private final Runnable task;
        private @Nullable Future<?> alarm;

        Timer(Runnable task) {
            this.task = task;
        }

        @Override
        public void cancel() {
            synchronized (lock) {
                if (timers.remove(this) && alarm != null) {
                    alarm.cancel(false);
                }
            }
        }

        @Override
        public void run() {
            synchronized (lock) {
                if (!timers.remove(this)) {
                    return;
                }
            }
            task.run();
        }
    }
}
