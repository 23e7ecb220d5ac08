package io.waystation.system.drill;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Blocks the load threads while the server is down. Thread-safe. */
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

    /** Releases all waiting threads permanently, so that the load stops. */
    void end() {
        lock.lock();
        try {
            ended = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the server is up. Returns false if the load must stop. */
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
