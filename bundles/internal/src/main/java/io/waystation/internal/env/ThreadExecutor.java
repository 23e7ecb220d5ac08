package io.waystation.internal.env;

import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/**
 * A serial executor backed by one thread. Other threads submit tasks through a bounded {@link
 * TaskRing}. Tasks that the executor's own thread submits go to an unbounded queue, so that they
 * are never rejected. The ring's counters are used to run the tasks of both queues in submission
 * order.
 */
final class ThreadExecutor implements SerialExecutor {
    /**
     * The number of tasks to run between checks for due timers. Checking after every task would be
     * too expensive, because reading the clock costs as much as a small task.
     */
    private static final int TASKS_PER_TIMER_CHECK = 32;

    private final NodeClock clock;
    private final BiConsumer<String, Throwable> failures;
    private final TaskRing ring;
    private final Thread thread;

    /**
     * The tasks submitted by the executor's own thread. Each one runs after the tasks that other
     * threads added to the ring before it.
     */
    private final ArrayDeque<LocalTask> localTasks = new ArrayDeque<>();

    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final Queue<Timer> newTimers = new ConcurrentLinkedQueue<>();
    private final AtomicLong timerNumbers = new AtomicLong();
    private int rounds;
    private volatile boolean isParked;
    private volatile boolean isClosed;

    private record LocalTask(long ringCount, Runnable task) {}

    /**
     * Creates the executor and starts its thread.
     *
     * @param failures receives the executor's name and the exception of each failed task
     */
    ThreadExecutor(
            String name, int tasksMax, NodeClock clock, BiConsumer<String, Throwable> failures) {
        this.clock = clock;
        this.failures = failures;
        this.ring = new TaskRing(tasksMax);
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::work);
        thread.start();
    }

    @Override
    public boolean execute(Runnable task) {
        if (isClosed) {
            return false;
        }
        if (inExecutor()) {
            localTasks.addLast(new LocalTask(ring.producedCount(), task));
            return true;
        }
        if (!ring.offer(task)) {
            return false;
        }
        wake();
        return true;
    }

    @Override
    public Scheduled schedule(long delayNs, Runnable task) {
        Timer timer =
                new Timer(clock.monotonicNs() + delayNs, timerNumbers.getAndIncrement(), task);
        if (!isClosed) {
            newTimers.add(timer);
            wake();
        }
        return timer;
    }

    @Override
    public boolean inExecutor() {
        return Thread.currentThread() == thread;
    }

    @Override
    public List<StackTraceElement> stackTrace() {
        return List.of(thread.getStackTrace());
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        if (inExecutor()) {
            return;
        }
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void wake() {
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    private void work() {
        while (true) {
            Runnable task = next();
            if (task != null) {
                run(task);
            } else if (isClosed && ring.closeIfEmpty()) {
                return;
            } else {
                park();
            }
        }
    }

    private @Nullable Runnable next() {
        rounds++;
        if (rounds >= TASKS_PER_TIMER_CHECK) {
            Runnable due = dueTimer();
            if (due != null) {
                return due;
            }
            rounds = 0;
        }
        LocalTask first = localTasks.peekFirst();
        if (first != null && first.ringCount <= ring.consumedCount()) {
            localTasks.removeFirst();
            return first.task;
        }
        Runnable task = ring.poll();
        return task == null ? dueTimer() : task;
    }

    private @Nullable Runnable dueTimer() {
        for (Timer timer = newTimers.poll(); timer != null; timer = newTimers.poll()) {
            timers.add(timer);
        }
        Timer first = timers.peek();
        while (first != null && first.isCancelled) {
            timers.remove();
            first = timers.peek();
        }
        if (first == null || isClosed || first.dueNs - clock.monotonicNs() > 0) {
            return null;
        }
        timers.remove();
        return first;
    }

    private void park() {
        isParked = true;
        boolean isIdle =
                ring.consumedCount() == ring.producedCount() && newTimers.isEmpty() && !isClosed;
        if (isIdle) {
            Timer first = timers.peek();
            if (first == null) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, Math.max(1, first.dueNs - clock.monotonicNs()));
            }
        } else {
            // Another thread has claimed the next slot of the ring but has not stored its task yet.
            // Spin until it does.
            Thread.onSpinWait();
        }
        isParked = false;
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            failures.accept(thread.getName(), e);
        }
    }

    /** A scheduled task with its due time. It does nothing if cancelled. */
    private static final class Timer implements Runnable, Scheduled, Comparable<Timer> {
        private final long dueNs;
        private final long number;
        private final Runnable task;
        private volatile boolean isCancelled;

        Timer(long dueNs, long number, Runnable task) {
            this.dueNs = dueNs;
            this.number = number;
            this.task = task;
        }

        @Override
        public void cancel() {
            isCancelled = true;
        }

        @Override
        public void run() {
            if (!isCancelled) {
                task.run();
            }
        }

        @Override
        public int compareTo(Timer other) {
            int byTime = Long.signum(dueNs - other.dueNs);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(number);
        }
    }
}
