package io.waystation.system;

import io.waystation.system.server.MessageServer;

/**
 * Lets concurrent tests share one server restart. The server is killed and restarted when every
 * running test has either requested a restart or finished. Tests that run at the same time must use
 * the same server. Thread-safe.
 */
final class RestartBarrier {
    private int running;
    private long restarts;

    synchronized void testStarted() {
        running++;
    }

    synchronized void testFinished() {
        running--;
        notifyAll();
    }

    /**
     * Requests a kill and restart of the server, and blocks until a restart that began after this
     * call has completed.
     */
    synchronized void killAndRestart(MessageServer server) {
        long before = restarts;
        running--;
        try {
            while (restarts == before && running > 0) {
                wait();
            }
            if (restarts == before) {
                server.killAndRestart();
                restarts++;
                notifyAll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for the restart", e);
        } finally {
            running++;
        }
    }
}
