package io.waystation.wire.net;

import io.netty.channel.EventLoop;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Keeps one connection within its {@link MemoryBudget}. Large responses are built only as fast as
 * the peer reads them. Reading pauses while a memory pool is exhausted and this connection holds
 * more than {@code SMALL_BYTES} of it.
 *
 * <p>Public methods are thread-safe and do not block; the others run on the I/O thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class FlowControl {
    /** The number of unsent bytes at which a connection stops building large responses. */
    private static final int WINDOW_BYTES = 1 << 20;

    /**
     * A connection that holds no more than this many bytes of a memory pool is never paused for
     * lack of memory.
     */
    private static final int SMALL_BYTES = 32 << 10;

    private static final int SCARCE_RESPONSE_BYTES = 256 << 10;
    private static final int DEFERRED_MAX = 16_384;

    /** The interval at which a waiting connection checks whether memory has been released. */
    private static final long POLL_MS = 10;

    private final Connection connection;
    private final EventLoop loop;
    private final MemoryBudget budget;
    private final MemoryBudget.Account requests;
    private final MemoryBudget.Account responses;
    private final Queue<Deferred> deferred = new ConcurrentLinkedQueue<>();
    private final AtomicInteger deferredCount = new AtomicInteger();
    private boolean isTaskRunning;
    private boolean isPollScheduled;
    private int partialBytes;
    private boolean isOverdraftUsed;

    FlowControl(Connection connection, EventLoop loop, MemoryBudget budget) {
        this.connection = connection;
        this.loop = loop;
        this.budget = budget;
        requests = new MemoryBudget.Account(budget.requests);
        responses = new MemoryBudget.Account(budget.responses);
    }

    /** Returns whether there is memory for a large response now. */
    public boolean hasRoom() {
        return !budget.responses.isExhausted()
                && responses.bytes() < (budget.responses.isScarce() ? SMALL_BYTES : WINDOW_BYTES);
    }

    /**
     * Returns whether a new request must be {@linkplain #defer deferred}, because memory is short
     * or earlier tasks are queued.
     */
    public boolean isCongested() {
        return deferredCount.get() > 0 || !hasRoom();
    }

    /** Returns the target size of a response, which is reduced while memory is scarce. */
    public int responseBytes(int requested) {
        return budget.responses.isScarce() ? Math.min(requested, SCARCE_RESPONSE_BYTES) : requested;
    }

    /**
     * Queues a task that builds a large response, to run once enough memory is available. Tasks run
     * one at a time, in order; they are dropped when the connection closes.
     *
     * @param executor submits a task for execution. If it returns false, the submission is retried
     *     later
     * @return false if the task was rejected because too many tasks are queued
     */
    public boolean defer(Predicate<Runnable> executor, Runnable task) {
        if (deferredCount.incrementAndGet() > DEFERRED_MAX) {
            deferredCount.decrementAndGet();
            return false;
        }
        deferred.add(new Deferred(executor, task));
        post(this::runNext);
        return true;
    }

    /**
     * Adds the size of a retained request body to this connection's memory usage. A negative value
     * releases the memory.
     */
    public void addRequestBytes(long delta) {
        requests.add(delta);
    }

    /**
     * Adds the size of a response under construction to this connection's memory usage. A negative
     * value releases the memory.
     */
    public void addResponseBytes(long delta) {
        responses.add(delta);
    }

    /**
     * Records the memory that an incomplete frame occupies after a read, and pauses reading if
     * necessary.
     */
    void received(int newPartialBytes) {
        requests.add(newPartialBytes - partialBytes);
        partialBytes = newPartialBytes;
        throttle();
    }

    void frameReceived() {
        isOverdraftUsed = true;
    }

    /** Releases the memory of a buffer that has been written to the socket. */
    void sent(int bytes) {
        responses.add(-bytes);
        runNext();
    }

    void close() {
        requests.close();
        responses.close();
        releaseOverdraft();
        deferred.clear();
    }

    private void throttle() {
        boolean isThrottled = connection.isOpen() && mustPause();
        connection.throttle(isThrottled);
        if (isThrottled) {
            pollLater();
        }
    }

    private boolean mustPause() {
        if (responses.bytes() > SMALL_BYTES && budget.responses.isExhausted()) {
            return true;
        }
        if (requests.bytes() <= SMALL_BYTES || !budget.requests.isExhausted()) {
            releaseOverdraft();
            return false;
        }
        if (requests.bytes() - partialBytes > SMALL_BYTES) {
            return true;
        }
        // If all connections paused with incomplete frames, the pool would stay full forever. One
        // connection at a time may therefore exceed the limit to complete its frame.
        if (budget.overdraft.compareAndSet(null, this)) {
            isOverdraftUsed = false;
        } else if (isOverdraftUsed) {
            releaseOverdraft();
        }
        return budget.overdraft.get() != this;
    }

    private void releaseOverdraft() {
        if (budget.overdraft.get() == this) {
            budget.overdraft.set(null);
        }
    }

    private void runNext() {
        Deferred next = isTaskRunning ? null : deferred.peek();
        if (next == null || !connection.isOpen()) {
            return;
        }
        isTaskRunning = hasRoom() && next.executor.test(() -> run(next));
        if (!isTaskRunning) {
            pollLater();
        }
    }

    /**
     * Runs a deferred task on its executor. It first checks again that memory is available, since
     * other connections may have used it.
     */
    private void run(Deferred next) {
        try {
            if (hasRoom() && deferred.remove(next)) {
                deferredCount.decrementAndGet();
                next.task.run();
            }
        } finally {
            post(() -> {
                isTaskRunning = false;
                runNext();
            });
        }
    }

    private void pollLater() {
        if (!isPollScheduled) {
            isPollScheduled = true;
            loop.schedule(this::poll, POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        isPollScheduled = false;
        throttle();
        runNext();
    }

    private void post(Runnable task) {
        if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    private static final class Deferred {
        final Predicate<Runnable> executor;
        final Runnable task;

        Deferred(Predicate<Runnable> executor, Runnable task) {
            this.executor = executor;
            this.task = task;
        }
    }
}
