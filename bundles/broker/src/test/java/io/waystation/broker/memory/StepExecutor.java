package io.waystation.broker.memory;

import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * An executor that queues tasks until the test calls {@link #run}, and then runs them on the test's
 * thread.
 */
public final class StepExecutor implements SerialExecutor {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<Timer> timers = new ArrayList<>();
    private final StepEnvironment environment;
    private Runnable afterEachTask = () -> {};
    private int tasksMax;
    private int tasksRun;
    private boolean isRunning;
    private boolean isClosed;

    private record Timer(long dueNs, Runnable task) {}

    StepExecutor(StepEnvironment environment, int tasksMax) {
        this.environment = environment;
        this.tasksMax = tasksMax;
    }

    /** Returns the number of tasks that have run. */
    public int tasksRun() {
        return tasksRun;
    }

    /** Sets an observer, with which a test can measure the work of each task. */
    public void afterEachTask(Runnable observer) {
        afterEachTask = observer;
    }

    /** Sets the capacity of the task queue. */
    public void tasksMax(int max) {
        tasksMax = max;
    }

    /** Runs all queued tasks and due timers, including the tasks that they submit. */
    public void run() {
        isRunning = true;
        try {
            for (Runnable task = next(); task != null; task = next()) {
                tasksRun++;
                task.run();
                afterEachTask.run();
            }
        } finally {
            isRunning = false;
        }
    }

    private @Nullable Runnable next() {
        timers.sort(Comparator.comparingLong(Timer::dueNs));
        if (!timers.isEmpty() && timers.getFirst().dueNs <= environment.monotonicNs()) {
            return timers.removeFirst().task;
        }
        return tasks.pollFirst();
    }

    @Override
    public boolean execute(Runnable task) {
        if (isClosed || (!isRunning && tasks.size() >= tasksMax)) {
            return false;
        }
        return tasks.add(task);
    }

    @Override
    public Scheduled schedule(long delayNs, Runnable task) {
        Timer timer = new Timer(environment.monotonicNs() + delayNs, task);
        timers.add(timer);
        return () -> timers.remove(timer);
    }

    @Override
    public boolean inExecutor() {
        return isRunning;
    }

    @Override
    public void close() {
        run();
        isClosed = true;
    }

    @Override
    public List<StackTraceElement> stackTrace() {
        return List.of();
    }
}
