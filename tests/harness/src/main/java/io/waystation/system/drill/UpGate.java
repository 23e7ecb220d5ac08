package io.waystation.system.drill;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Holds the load back while the server is down. Thread-safe. */
final class UpGate {
    private static final long PACE_NS = 20_000_000;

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

    /** Lets everybody go for good. */
    void end() {
        lock.lock();
        try {
            ended = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the server is up; false when the load is to end. */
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

    /** Holds a caller back for a moment, so that nobody spins on a server that comes up. */
    static void pace() {
        LockSupport.parkNanos(PACE_NS);
    }
}
