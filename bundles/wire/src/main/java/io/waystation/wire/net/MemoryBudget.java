package io.waystation.wire.net;

import io.netty.util.internal.PlatformDependent;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Buffer memory that connections share: one half for requests and one for responses, so that slow
 * consumers cannot block producers. {@link FlowControl} enforces it. Thread-safe.
 */
public final class MemoryBudget {
    /**
     * The process-wide budget, a third of direct memory. The rest is for replication, the stores
     * and allocator overhead.
     */
    private static final MemoryBudget PROCESS =
            new MemoryBudget(PlatformDependent.maxDirectMemory() / 3);

    final Pool requests;
    final Pool responses;

    /**
     * The connection that may currently exceed the request pool's limit in order to finish
     * receiving a frame. Only one connection at a time may do so.
     */
    final AtomicReference<@Nullable FlowControl> overdraft = new AtomicReference<>();

    /** Creates a budget of the given total size. */
    public MemoryBudget(long bytes) {
        if (bytes < 2) {
            throw new IllegalArgumentException("The memory budget is too small: " + bytes);
        }
        requests = new Pool(bytes / 2);
        responses = new Pool(bytes / 2);
    }

    /** Returns the default budget of all servers in this process: a third of its direct memory. */
    public static MemoryBudget ofProcess() {
        return PROCESS;
    }

    /** Returns the total size. */
    public long bytes() {
        return requests.limit + responses.limit;
    }

    /**
     * Returns the number of bytes in use. This can exceed the budget while partially received
     * frames are being completed.
     */
    public long usedBytes() {
        return requests.used.get() + responses.used.get();
    }

    static final class Pool {
        private final long limit;
        private final AtomicLong used = new AtomicLong();

        Pool(long limit) {
            this.limit = limit;
        }

        boolean isScarce() {
            return used.get() >= limit / 2;
        }

        boolean isExhausted() {
            return used.get() >= limit;
        }
    }

    /**
     * Tracks the bytes that one connection has taken from a memory pool. Closing the account
     * returns all of them, so none can leak.
     */
    static final class Account {
        private static final long CLOSED = Long.MIN_VALUE / 2;

        private final Pool pool;
        private final AtomicLong bytes = new AtomicLong();

        Account(Pool pool) {
            this.pool = pool;
        }

        void add(long delta) {
            if (delta != 0 && bytes.getAndAdd(delta) > CLOSED / 2) {
                pool.used.addAndGet(delta);
            }
        }

        long bytes() {
            return bytes.get();
        }

        /** Returns this account's bytes to the pool. Must be called only once. */
        void close() {
            pool.used.addAndGet(-bytes.getAndSet(CLOSED));
        }
    }
}
