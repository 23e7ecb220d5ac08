package io.waystation.client;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Manages the queues of one consumer group member: rebalances them, locks them for ordered
 * consumption and commits their offsets. A dedicated coordinator thread does this work in {@link
 * #runCoordinator}, and may block on responses.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class GroupQueues {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    /** The retry delay after an incomplete rebalance. */
    private static final long REBALANCE_RETRY_MS = 500;

    private final ClientCore core;
    private final ConsumerOptions options;
    private final QueueCalls calls;
    private final QueueLocks locks;
    private final Deliverer deliverer;
    private final RebalanceWarnings warnings;
    private final Map<String, SubscriptionData> subscriptions;
    private final StartTime started = new StartTime();

    /** The topics that were subscribed while the consumer was running. */
    private final Map<String, StartTime> laterStarts = new ConcurrentHashMap<>();

    private final Map<MessageQueue, QueueReader> readers = new ConcurrentHashMap<>();

    /**
     * The local offsets of a broadcasting consumer; null if the brokers store the group's offsets.
     */
    private final @Nullable LocalOffsets localOffsets;

    // This field and the three due times below are guarded by this object's monitor.
    private boolean stopped;
    private long rebalanceAtNs = System.nanoTime();
    private long commitAtNs = System.nanoTime();
    private long lockAtNs = System.nanoTime();

    GroupQueues(
            ClientCore core,
            ConsumerOptions options,
            Function<Executor, Deliverer> deliverers,
            Executor threads) {
        this.core = core;
        this.options = options;
        calls = new QueueCalls(core, !options.isBroadcasting());
        localOffsets = options.isBroadcasting() ? new LocalOffsets(options.offsetFile()) : null;
        deliverer = deliverers.apply(task -> executeOrDrop(threads, task));
        locks = new QueueLocks(core, options.group(), deliverer::resume);
        warnings = new RebalanceWarnings(options.group());
        subscriptions = new ConcurrentHashMap<>(options.subscriptions());
        if (!options.isBroadcasting()) {
            String retry = Names.retryTopic(options.group());
            subscriptions.put(
                    retry,
                    SubscriptionData.of(retry, SubscriptionData.ALL, SubscriptionData.TAG, 1));
        }
    }

    /**
     * Runs a delivery, or drops it if the executor has shut down. A dropped message is not
     * committed, so it is redelivered.
     */
    private static void executeOrDrop(Executor threads, Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("delivery skipped because the consumer is closed", e);
        }
    }

    /** Returns the subscriptions by topic, including the group's retry topic. */
    Map<String, SubscriptionData> subscriptions() {
        return subscriptions;
    }

    /**
     * Adds, replaces or (with null) removes a topic's subscription. The next rebalance releases its
     * present readers.
     */
    void changeSubscription(String topic, @Nullable SubscriptionData subscription) {
        if (!subscriptions.containsKey(topic)) {
            laterStarts.put(topic, new StartTime());
        }
        subscriptions.compute(topic, (name, old) -> subscription);
        for (QueueReader reader : readers.values()) {
            if (isOutdated(reader)) {
                reader.startLeaving();
            }
        }
        rebalanceSoon();
    }

    private boolean isOutdated(QueueReader reader) {
        return !reader.subscription.equals(subscriptions.get(reader.queue.topic()));
    }

    Set<MessageQueue> assignment() {
        return new LinkedHashSet<>(readers.keySet());
    }

    private boolean locking() {
        return options.isOrdered() && !options.isBroadcasting();
    }

    // The coordinator thread runs runCoordinator() and the rebalances, lock renewals and periodic
    // commits below. Other threads call the remaining package-private methods.

    /**
     * Runs rebalances, lock renewals and commits as they become due, until {@link #stop} is called.
     */
    void runCoordinator() {
        while (awaitWork()) {
            try {
                work();
            } catch (RuntimeException e) {
                // Catch the failure so that the coordinator thread keeps running. The unfinished
                // work is retried later.
                LOG.warn(
                        "failed to rebalance or commit for group {}: {}",
                        options.group(),
                        e.toString());
                scheduleRebalanceRetry();
            }
        }
    }

    private synchronized boolean awaitWork() {
        try {
            while (!stopped) {
                long dueNs = earliestDueNs() - System.nanoTime();
                if (dueNs <= 0) {
                    return true;
                }
                TimeUnit.NANOSECONDS.timedWait(this, dueNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private long earliestDueNs() {
        long dueNs = rebalanceAtNs - commitAtNs < 0 ? rebalanceAtNs : commitAtNs;
        return locking() && lockAtNs - dueNs < 0 ? lockAtNs : dueNs;
    }

    private void work() {
        if (isDue(Work.REBALANCE)) {
            boolean complete = rebalance();
            if (!complete) {
                scheduleRebalanceRetry();
            }
        }
        if (locking() && isDue(Work.LOCK)) {
            locks.renew(readers.values());
        }
        if (isDue(Work.COMMIT)) {
            readers.values().forEach(deliverer::failOverdue);
            commitChanged();
        }
    }

    private enum Work {
        REBALANCE,
        LOCK,
        COMMIT
    }

    /**
     * Returns whether the given periodic task (rebalance, lock renewal or offset commit) is due. If
     * it is, also schedules the next run.
     */
    private synchronized boolean isDue(Work work) {
        long nowNs = System.nanoTime();
        switch (work) {
            case REBALANCE:
                if (rebalanceAtNs - nowNs > 0) {
                    return false;
                }
                rebalanceAtNs = nowNs + TimeUnit.MILLISECONDS.toNanos(options.rebalanceMs());
                return true;
            case LOCK:
                if (lockAtNs - nowNs > 0) {
                    return false;
                }
                lockAtNs = nowNs + QueueLocks.RENEW_NS;
                return true;
            default:
                if (commitAtNs - nowNs > 0) {
                    return false;
                }
                commitAtNs = nowNs + TimeUnit.MILLISECONDS.toNanos(options.commitMs());
                return true;
        }
    }

    private synchronized void scheduleRebalanceRetry() {
        rebalanceAtNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REBALANCE_RETRY_MS);
    }

    /** Requests an immediate rebalance because members have joined or left. Thread-safe. */
    synchronized void rebalanceSoon() {
        rebalanceAtNs = System.nanoTime();
        notifyAll();
    }

    void stop() {
        synchronized (this) {
            stopped = true;
            notifyAll();
        }
        readers.values().forEach(QueueReader::startLeaving);
    }

    /**
     * Rebalances all subscribed topics. Returns false if the rebalance is incomplete and must be
     * retried soon.
     */
    private boolean rebalance() {
        Map<String, TopicRoute> routes = new LinkedHashMap<>();
        boolean complete = true;
        for (QueueReader reader : readers.values()) {
            complete &= !isOutdated(reader) || release(reader);
        }
        for (String topic : subscriptions.keySet()) {
            TopicRoute route = route(topic);
            if (route == null) {
                // A retry topic may not exist yet. Any other missing route makes the rebalance
                // incomplete.
                complete &= Names.isRetryTopic(topic);
            } else {
                routes.put(topic, route);
            }
        }
        // The heartbeat registers this member, so that the brokers' member lists include it.
        Optional<WaystationException> refusal = await(core.membership().heartbeat());
        for (SubscriptionData subscription : subscriptions.values()) {
            String topic = subscription.topic();
            TopicRoute route = routes.get(topic);
            if (route == null) {
                continue;
            }
            List<MessageQueue> assigned = QueueAllocation.allocate(core, options, route);
            if (assigned == null) {
                refusal.ifPresent(failure -> warnings.failed(topic, failure));
                complete = false;
            } else {
                warnings.succeeded(topic);
                complete &= applyAssignment(subscription, assigned);
            }
        }
        long bytes = options.bufferBytes() / Math.max(1, readers.size());
        readers.values().forEach(reader -> reader.setBufferLimit(bytes));
        return complete;
    }

    private @Nullable TopicRoute route(String topic) {
        try {
            return Failures.await(core.routes().get(topic), core.options().awaitMs());
        } catch (WaystationException e) {
            if (!Names.isRetryTopic(topic)) {
                warnings.failed(topic, e);
            }
            return null;
        }
    }

    /**
     * Releases revoked queues and starts reading newly assigned ones. Returns false if any step
     * failed.
     */
    private boolean applyAssignment(SubscriptionData subscription, List<MessageQueue> assigned) {
        boolean complete = true;
        for (QueueReader reader : new ArrayList<>(readers.values())) {
            boolean revoked = !assigned.contains(reader.queue) || reader.isLeaving();
            if (reader.queue.topic().equals(subscription.topic()) && revoked) {
                complete &= release(reader);
            }
        }
        for (MessageQueue queue : assigned) {
            complete &= readers.containsKey(queue) || startReader(queue, subscription);
        }
        return complete;
    }

    private boolean startReader(MessageQueue queue, SubscriptionData subscription) {
        QueueReader reader = new QueueReader(core, options, queue, subscription, calls, deliverer);
        if (locking() && !locks.lock(reader)) {
            return false;
        }
        try {
            OptionalLong committed =
                    localOffsets == null
                            ? await(calls.resumeOffset(options.group(), queue))
                            : localOffsets.get(queue);
            long offset = committed.isPresent() ? committed.getAsLong() : firstOffset(queue);
            if (add(reader)) {
                reader.start(offset, committed.isPresent());
            } else if (locking()) {
                // The consumer stopped before this reader was registered. Unlock the queue here,
                // because shutdown unlocks only the queues of registered readers.
                locks.unlock(queue);
            }
            return true;
        } catch (WaystationException e) {
            LOG.debug("{} cannot be read yet", queue, e);
            return false;
        }
    }

    /** Registers a reader. Returns false if this member has stopped in the meantime. */
    private synchronized boolean add(QueueReader reader) {
        if (!stopped) {
            readers.put(reader.queue, reader);
        }
        return !stopped;
    }

    private long firstOffset(MessageQueue queue) {
        StartTime since = laterStarts.getOrDefault(queue.topic(), started);
        long first = await(calls.startOffset(options, queue, since));
        if (localOffsets != null) {
            localOffsets.put(queue, first);
        }
        return first;
    }

    /**
     * Commits a queue's offset and releases the queue. Returns false if the caller must wait for a
     * running listener.
     */
    private boolean release(QueueReader reader) {
        reader.startLeaving();
        if (!deliverer.tryRelease(reader)) {
            return false;
        }
        readers.remove(reader.queue);
        Long committed = reader.uncommitted();
        reader.drop();
        if (committed != null) {
            try {
                await(commit(reader.queue, committed));
            } catch (WaystationException e) {
                LOG.warn("offset of {} not committed: {}", reader.queue, Failures.message(e));
            }
        }
        if (locking()) {
            locks.unlock(reader.queue);
        }
        return true;
    }

    /**
     * Commits the offsets of all queues and releases the queues. Called after the listener threads
     * have terminated.
     */
    void releaseAll() {
        readers.values().forEach(QueueReader::abandon);
        readers.values().forEach(this::release);
        if (localOffsets != null) {
            localOffsets.write();
        }
    }

    private CompletableFuture<Void> commit(MessageQueue queue, long offset) {
        if (localOffsets == null) {
            return calls.commit(options.group(), queue, offset);
        }
        localOffsets.put(queue, offset);
        return CompletableFuture.completedFuture(null);
    }

    private void commitChanged() {
        for (QueueReader reader : readers.values()) {
            Long offset = reader.uncommitted();
            if (offset != null) {
                commit(reader.queue, offset)
                        .thenAccept(done -> reader.committed(offset))
                        .exceptionally(ignored -> null);
            }
        }
        if (localOffsets != null) {
            localOffsets.write();
        }
    }

    /**
     * Applies an operator's reset of the group's offsets. Consumption of the affected queues
     * restarts at the new offsets. Called on an I/O thread.
     */
    void reset(Map<MessageQueue, Long> offsets) {
        offsets.forEach((queue, offset) -> {
            QueueReader reader = readers.get(queue);
            if (reader != null) {
                reader.drop();
                commit(queue, offset)
                        .whenComplete((done, failure) -> {
                            readers.remove(queue, reader);
                            rebalanceSoon();
                        });
            }
        });
    }

    private <T> T await(CompletableFuture<T> future) {
        return Failures.await(future, core.options().awaitMs());
    }
}
