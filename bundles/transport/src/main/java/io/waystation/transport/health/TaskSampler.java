package io.waystation.transport.health;

import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.transport.health.StallDetector.Wait;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Finds out what a stalled executor is running, and logs that once for each stall. Called by one
 * thread, which it never blocks.
 */
final class TaskSampler {
    private static final Logger LOG = LoggerFactory.getLogger(TaskSampler.class);
    private static final int CALLS_MAX = 8;
    private static final String OWN_CODE = "io.waystation.";
    private static final String EXECUTORS = ThreadEnvironment.class.getPackageName();

    private final Executor thread;
    private volatile boolean isSampling;
    private volatile Sample latest = new Sample(Wait.NONE, "");

    private record Sample(Wait stall, String task) {}

    /**
     * Creates a sampler.
     *
     * @param thread takes the samples, which waits while the executor is in a page fault
     */
    TaskSampler(Executor thread) {
        this.thread = thread;
    }

    /** Starts a sample, unless the previous one is still running. */
    void sample(Wait stall, SerialExecutor executor) {
        if (!isSampling) {
            isSampling = true;
            thread.execute(() -> take(stall, executor));
        }
    }

    /** Returns the calls of the task that was last seen in a stall; empty if they are unknown. */
    String taskOf(Wait stall) {
        Sample sample = latest;
        return sample.stall.isSameAs(stall) ? sample.task : "";
    }

    private void take(Wait stall, SerialExecutor executor) {
        try {
            List<StackTraceElement> stack = executor.stackTrace();
            String task = describe(stack);
            if (task.isEmpty()) {
                return;
            }
            boolean isNew = !latest.stall.isSameAs(stall);
            latest = new Sample(stall, task);
            if (isNew) {
                Throwable trace = new Throwable("Stack of the running task");
                trace.setStackTrace(stack.toArray(StackTraceElement[]::new));
                LOG.warn(
                        "The thread of {} has been busy for {} ms, and is running {}",
                        stall.name(),
                        stall.samples() * DiskWatchdog.TICK_MS,
                        task,
                        trace);
            }
        } finally {
            isSampling = false;
        }
    }

    /** Names the last method of each of the outermost classes: the command, then its work. */
    private static String describe(List<StackTraceElement> stack) {
        List<String> calls = new ArrayList<>();
        String caller = "";
        for (StackTraceElement frame : stack.reversed()) {
            String type = frame.getClassName().replaceFirst("\\$.*", "");
            if (type.startsWith(OWN_CODE) && !type.startsWith(EXECUTORS)) {
                if (type.equals(caller)) {
                    calls.removeLast();
                }
                caller = type;
                String method = frame.getMethodName().replaceFirst("^lambda\\$(\\w+)\\$.*", "$1");
                calls.add(type.substring(type.lastIndexOf('.') + 1) + "." + method);
            }
        }
        return calls.stream().limit(CALLS_MAX).collect(Collectors.joining(" > "));
    }
}
