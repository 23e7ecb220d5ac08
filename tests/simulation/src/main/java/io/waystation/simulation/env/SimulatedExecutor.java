package io.waystation.simulation.env;

import io.waystation.spi.Check;
import io.waystation.spi.env.SerialExecutor;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * A serial executor that runs each task as a separate event, after a short random delay. No task is
 * expected to throw, so an exception ends the simulation.
 */
final class SimulatedExecutor implements SerialExecutor {
    private static final int STEP_MAX_NS = 20_000;

    private final String name;
    private final int tasksMax;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final LongSupplier frozenUntilNs;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean isStepping;
    private boolean isInside;
    private boolean isClosed;

    SimulatedExecutor(
            String name,
            int tasksMax,
            EventLoop loop,
            RandomGenerator random,
            LongSupplier frozenUntilNs) {
        this.name = name;
        this.tasksMax = tasksMax;
        this.loop = loop;
        this.random = random;
        this.frozenUntilNs = frozenUntilNs;
    }

    @Override
    public boolean execute(Runnable task) {
        if (isClosed || (!isInside && tasks.size() >= tasksMax)) {
            return false;
        }
        tasks.add(task);
        if (!isStepping) {
            isStepping = true;
            loop.after(random.nextInt(STEP_MAX_NS), this::step);
        }
        return true;
    }

    @Override
    public Scheduled schedule(long delayNs, Runnable task) {
        boolean[] isCancelled = new boolean[1];
        loop.after(
                delayNs,
                () -> {
                    if (!isClosed && !isCancelled[0]) {
                        // Unlike execute(), a delayed task that becomes due bypasses the queue's
                        // capacity limit.
                        tasks.addLast(() -> runUnlessCancelled(task, isCancelled));
                        if (!isStepping) {
                            isStepping = true;
                            step();
                        }
                    }
                });
        return () -> isCancelled[0] = true;
    }

    private static void runUnlessCancelled(Runnable task, boolean[] isCancelled) {
        if (!isCancelled[0]) {
            task.run();
        }
    }

    @Override
    public boolean inExecutor() {
        return isInside;
    }

    @Override
    public void close() {
        isClosed = true;
        Check.that(!isInside, "executor '%s' closed from inside", name);
        while (!tasks.isEmpty()) {
            run(tasks.remove());
        }
    }

    @Override
    public List<StackTraceElement> stackTrace() {
        return List.of();
    }

    /** Closes the executor and discards the queued tasks instead of running them. */
    void kill() {
        isClosed = true;
        tasks.clear();
    }

    private void step() {
        long frozenNs = frozenUntilNs.getAsLong() - loop.nowNs();
        if (frozenNs > 0) {
            loop.after(frozenNs, this::step);
            return;
        }
        isStepping = false;
        if (!tasks.isEmpty()) {
            run(tasks.remove());
        }
        if (!tasks.isEmpty() && !isStepping) {
            isStepping = true;
            loop.after(random.nextInt(STEP_MAX_NS), this::step);
        }
    }

    private void run(Runnable task) {
        Check.that(!isInside, "executor '%s' entered twice", name);
        isInside = true;
        try {
            task.run();
        } finally {
            isInside = false;
        }
    }
}
