package io.waystation.internal.env;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The timer and the worker threads that all {@link BackgroundExecutor}s of a process share. Work
 * never waits for a worker: if none is idle, a new one starts. The number of workers is limited by
 * the number of executors, because each uses at most one. Thread-safe.
 */
final class SharedThreads {

    /** The name of a worker between two executors. */
    static final String IDLE_NAME = "background-idle";

    private static final long WORKER_IDLE_S = 5;
    private static final long TIMER_IDLE_S = 60;
    private static final long START_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final ThreadPoolExecutor WORKERS =
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    WORKER_IDLE_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    threads(IDLE_NAME));

    private static final ScheduledThreadPoolExecutor TIMER = timer();

    private SharedThreads() {}

    /** Runs work, which may block, on a worker. */
    static void start(Runnable work) {
        try {
            WORKERS.execute(work);
        } catch (OutOfMemoryError noThread) {
            // The process is at its thread limit. Dropping the work would stop its executor
            // forever.
            Future<?> _ = schedule(START_RETRY_NS, () -> start(work));
        }
    }

    /** Runs an action, which must not block, on the timer thread. */
    static Future<?> schedule(long delayNs, Runnable action) {
        return TIMER.schedule(action, delayNs, TimeUnit.NANOSECONDS);
    }

    private static ScheduledThreadPoolExecutor timer() {
        var timer = new ScheduledThreadPoolExecutor(1, threads("background-timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(TIMER_IDLE_S, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    /** The threads inherit nothing from their creator, which could pin an uninstalled bundle. */
    private static ThreadFactory threads(String name) {
        return work -> {
            Thread thread =
                    Thread.ofPlatform()
                            .name(name)
                            .daemon()
                            .inheritInheritableThreadLocals(false)
                            .unstarted(work);
            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
            return thread;
        };
    }
}
