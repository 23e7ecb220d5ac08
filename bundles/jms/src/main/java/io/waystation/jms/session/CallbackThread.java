package io.waystation.jms.session;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs application callbacks in order, on a thread that terminates when idle. */
final class CallbackThread {

    private static final Logger LOG = LoggerFactory.getLogger(CallbackThread.class);
    private static final long IDLE_SECONDS = 1;

    private final Executor executor;
    private volatile @Nullable Thread running;

    CallbackThread(String name) {
        ClassLoader applicationLoader = Thread.currentThread().getContextClassLoader();
        executor =
                new ThreadPoolExecutor(
                        0,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        task -> {
                            Thread thread = new Thread(task, name);
                            thread.setDaemon(false);
                            thread.setContextClassLoader(applicationLoader);
                            return thread;
                        });
    }

    void execute(Runnable callback) {
        executor.execute(() -> {
            running = Thread.currentThread();
            try {
                callback.run();
            } catch (RuntimeException e) {
                LOG.warn("An application callback failed", e);
            }
        });
    }

    boolean isCurrent() {
        return running == Thread.currentThread();
    }
}
