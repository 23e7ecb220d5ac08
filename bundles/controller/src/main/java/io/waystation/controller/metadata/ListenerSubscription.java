package io.waystation.controller.metadata;

import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.controller.admin.MetadataSource;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Passes snapshots to one listener. Nothing is queued: each delivery reads the latest snapshot
 * while it holds this subscription's lock, which keeps them in order. Thread-safe.
 */
final class ListenerSubscription implements MetadataSource.Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerSubscription.class);
    private static final long CLOSE_TIMEOUT_S = 10;

    private final String name;
    private final MetadataListener listener;
    private final MetadataLoader loader;
    private final ReentrantLock lock = new ReentrantLock();

    /**
     * Whether a thread is already waiting to deliver a snapshot. No other is scheduled meanwhile,
     * so a blocked listener occupies at most two threads: one running and one waiting.
     */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private volatile boolean isClosed;

    // The following fields are guarded by the lock.
    private long appliedRequest;
    private String lastProblem = "";

    ListenerSubscription(String name, MetadataListener listener, MetadataLoader loader) {
        this.name = name;
        this.listener = listener;
        this.loader = loader;
    }

    /** Schedules the delivery of the latest snapshot to the listener, without waiting for it. */
    void schedule(Executor threads) {
        if (isScheduled.compareAndSet(false, true)) {
            threads.execute(this::deliverOrLog);
        }
    }

    private void deliverOrLog() {
        lock.lock();
        try {
            isScheduled.set(false);
            if (!isClosed) {
                deliver();
            }
        } catch (RuntimeException e) {
            if (!e.toString().equals(lastProblem)) {
                LOG.warn("Failed to update {} from the controller; will retry", name, e);
            }
            lastProblem = e.toString();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void refresh() {
        loader.fetchNow();
        lock.lock();
        try {
            if (isClosed) {
                throw new WaystationException(Category.RETRY, "This node is stopping");
            }
            deliver();
        } finally {
            lock.unlock();
        }
    }

    private void deliver() {
        LatestSnapshot.Status status = loader.status();
        MetadataSnapshot snapshot = status.snapshot();
        try {
            if (snapshot != null && status.request() != appliedRequest) {
                listener.onSnapshot(snapshot);
                appliedRequest = status.request();
                lastProblem = "";
            }
        } finally {
            if (status.isLeaderMissing()) {
                listener.onNoLeader();
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        loader.remove(this);
        try {
            if (lock.tryLock(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                lock.unlock();
            } else {
                LOG.warn("An update of {} is still in progress at shutdown", name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
