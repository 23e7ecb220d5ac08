package io.waystation.jms.link;

import io.waystation.wire.net.IoThreads;

import org.jspecify.annotations.Nullable;

/**
 * The I/O threads that all connections share. They stop when the last connection closes, so that an
 * application can be undeployed. Thread-safe.
 */
final class SharedIoThreads {

    private static final int THREADS_MAX = 4;

    private static @Nullable IoThreads threads;
    private static int users;

    private SharedIoThreads() {}

    static synchronized IoThreads acquire() {
        if (threads == null) {
            int count = Math.min(THREADS_MAX, (Runtime.getRuntime().availableProcessors() + 1) / 2);
            threads = new IoThreads("waystation-jms-io", count);
        }
        users++;
        return threads;
    }

    static synchronized void release() {
        if (--users == 0 && threads != null) {
            threads.close();
            threads = null;
        }
    }
}
