package io.waystation.system.drill;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Blocks the threads that generate test load while the server is down. Thread-safe. */
final class UpGate {
    private static final long BACKOFF_NS = 20_000_000;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean up = true;
    private boolean ended;

    void set(boolean nowUp) {
        lock.lock();
        try {
            up = nowUp;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Tells all load-generating threads to stop, and wakes those that are waiting for the server.
     */
    void end() {
        lock.lock();
        try {
            ended = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until the server is up. Returns false if {@link #end} was called, in which case the
     * calling thread must stop.
     */
    boolean awaitUp() {
        lock.lock();
        try {
            while (!up && !ended) {
                changed.awaitUninterruptibly();
            }
            return !ended;
        } finally {
            lock.unlock();
        }
    }

    /** Sleeps briefly, so that callers do not spin while the server starts. */
    static void backOff() {
        LockSupport.parkNanos(BACKOFF_NS);
    }
}
