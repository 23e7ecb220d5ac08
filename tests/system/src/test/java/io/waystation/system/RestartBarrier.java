package io.waystation.system;

import io.waystation.system.server.MessageServer;

/**
 * Kills and restarts a server once every running test has either requested that or finished. Tests
 * that run at the same time must use the same server. Thread-safe.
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

    /** Returns after a restart that began later than this call. */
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
