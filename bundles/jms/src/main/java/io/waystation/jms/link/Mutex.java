package io.waystation.jms.link;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The one lock of a connection, which guards its link, sessions and consumers. Reentrant. It is
 * never held while application code runs or a response is awaited.
 */
public final class Mutex {

    private final ReentrantLock lock = new ReentrantLock();
    private final Hold hold = lock::unlock;

    /**
     * A handle on the acquired lock, which releases it at the end of a try-with-resources
     * statement.
     */
    public interface Hold extends AutoCloseable {
        @Override
        void close();
    }

    public Hold hold() {
        lock.lock();
        return hold;
    }

    public Condition newCondition() {
        return lock.newCondition();
    }
}
