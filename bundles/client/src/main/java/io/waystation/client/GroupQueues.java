package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The queues of one group's member: shared out among the members, locked where order matters, their
 * offsets committed. One thread of its own does all that, in {@link #keep}; it may wait for
 * answers.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class GroupQueues {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    /** When sharing out did not wholly succeed. */
    private static final long AGAIN_MS = 500;

    private final ClientCore core;
    private final ConsumerOptions options;
    private final QueueCalls calls;
    private final QueueLocks locks;
    private final Deliverer deliverer;
    private final Map<String, SubscriptionData> subscriptions;
    private final Map<MessageQueue, QueueReader> readers = new ConcurrentHashMap<>();

    /** Null if the brokers keep the group's. */
    private final @Nullable OwnOffsets ownOffsets;

    // Guarded by this.
    private boolean stopped;
    private long rebalanceAtNs = System.nanoTime();
    private long commitAtNs = System.nanoTime();
    private long lockAtNs = System.nanoTime();

    GroupQueues(
            ClientCore core, ConsumerOptions options, MessageListener listener, Executor threads) {
        this.core = core;
        this.options = options;
        calls = new QueueCalls(core, !options.isBroadcasting());
        ownOffsets = options.isBroadcasting() ? new OwnOffsets(options.offsetFile()) : null;
        Executor guarded = task -> executeOrDrop(threads, task);
        if (options.isOrdered() && !options.isBroadcasting()) {
            OrderedDeliverer ordered = new OrderedDeliverer(core, options, listener, guarded);
            deliverer = ordered;
            locks = new QueueLocks(core, options.group(), ordered::resume);
        } else {
            deliverer = new ConcurrentDeliverer(core, options, listener, guarded);
            locks = new QueueLocks(core, options.group(), reader -> {});
        }
        Map<String, SubscriptionData> all = new LinkedHashMap<>(options.subscriptions());
        if (!options.isBroadcasting()) {
            String retry = Names.retryTopic(options.group());
            all.put(
                    retry,
                    SubscriptionData.of(retry, SubscriptionData.ALL, SubscriptionData.TAG, 1));
        }
        subscriptions = Collections.unmodifiableMap(all);
    }

    /** What comes after the threads have ended is not committed and comes again. */
    private static void executeOrDrop(Executor threads, Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("delivery skipped because the consumer is closed", e);
        }
    }

    /** All topics, the group's retry topic included. */
    Map<String, SubscriptionData> subscriptions() {
        return subscriptions;
    }

    Set<MessageQueue> assignment() {
        return new LinkedHashSet<>(readers.keySet());
    }

    private boolean locking() {
        return deliverer instanceof OrderedDeliverer;
    }

    // --- the keeper's thread

    /** Does what is due until {@link #stop}. */
    void keep() {
        while (awaitWork()) {
            try {
                work();
            } catch (RuntimeException e) {
                // The thread goes on: what was not done is due again.
                LOG.warn(
                        "failed to rebalance or commit for group {}: {}",
                        options.group(),
                        e.toString());
                again();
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
                again();
            }
        }
        if (locking() && isDue(Work.LOCK)) {
            locks.renew(readers.values());
        }
        if (isDue(Work.COMMIT)) {
            commitChanged();
        }
    }

    private enum Work {
        REBALANCE,
        LOCK,
        COMMIT
    }

    /** True if it is time for it; then its next time is set. */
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

    private synchronized void again() {
        rebalanceAtNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(AGAIN_MS);
    }

    /** Any thread: members have come or gone. */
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

    // --- sharing out

    /** False if it has to be done again soon. */
    private boolean rebalance() {
        Map<String, TopicRoute> routes = new LinkedHashMap<>();
        boolean complete = true;
        for (String topic : subscriptions.keySet()) {
            TopicRoute route = route(topic);
            if (route == null) {
                // A retry topic may come later; any other is missed.
                complete &= Names.isRetryTopic(topic);
            } else {
                routes.put(topic, route);
            }
        }
        // Brokers have to know this member before they are asked for the members.
        Failures.await(core.membership().heartbeat(), core.options().awaitMs());
        for (SubscriptionData subscription : subscriptions.values()) {
            TopicRoute route = routes.get(subscription.topic());
            if (route != null) {
                List<MessageQueue> all = route.readable();
                List<MessageQueue> mine = options.isBroadcasting() ? all : share(route);
                complete &= mine != null && take(subscription, mine);
            }
        }
        long bytes = options.bufferBytes() / Math.max(1, readers.size());
        readers.values().forEach(reader -> reader.bound(bytes));
        return complete;
    }

    private @Nullable TopicRoute route(String topic) {
        try {
            return Failures.await(core.routes().get(topic), core.options().awaitMs());
        } catch (WaystationException e) {
            LOG.debug("no route for {}", topic, e);
            return null;
        }
    }

    /** This member's queues, or null if the members are not known now: all stays as it is. */
    private @Nullable List<MessageQueue> share(TopicRoute route) {
        String me = core.options().clientId();
        for (String address : route.masters().values()) {
            List<String> members = members(address);
            if (members != null && members.contains(me)) {
                return Allocation.average(route.readable(), members, me);
            }
        }
        return null;
    }

    private @Nullable List<String> members(String address) {
        try {
            return Failures.await(
                    core.brokers()
                            .ask(
                                    address,
                                    RemotingCommand.request(
                                                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                                                    Serialization.BINARY)
                                            .add("consumerGroup", options.group()),
                                    core.options().callTimeoutMs(),
                                    answer ->
                                            answer.code() == ResponseCode.SUCCESS
                                                    ? NameList.consumers(answer.bodyBytes())
                                                    : Collections.<String>emptyList()),
                    core.options().awaitMs());
        } catch (WaystationException e) {
            LOG.debug("members of {} are not known to {}", options.group(), address, e);
            return null;
        }
    }

    /** Leaves what is not mine and begins what is new; false if something of that failed. */
    private boolean take(SubscriptionData subscription, List<MessageQueue> mine) {
        boolean complete = true;
        for (QueueReader reader : new ArrayList<>(readers.values())) {
            boolean leaves = !mine.contains(reader.queue) || reader.isLeaving();
            if (reader.queue.topic().equals(subscription.topic()) && leaves) {
                complete &= leave(reader);
            }
        }
        for (MessageQueue queue : mine) {
            complete &= readers.containsKey(queue) || begin(queue, subscription);
        }
        return complete;
    }

    private boolean begin(MessageQueue queue, SubscriptionData subscription) {
        QueueReader reader = new QueueReader(core, options, queue, subscription, calls, deliverer);
        if (locking() && !locks.lock(reader)) {
            return false;
        }
        try {
            long offset = firstOffset(queue);
            if (add(reader)) {
                reader.start(offset);
            } else if (locking()) {
                // Nobody else would: leaving goes by the readers.
                locks.unlock(queue);
            }
            return true;
        } catch (WaystationException e) {
            LOG.debug("{} cannot be read yet", queue, e);
            return false;
        }
    }

    /** False when this member has stopped meanwhile. */
    private synchronized boolean add(QueueReader reader) {
        if (!stopped) {
            readers.put(reader.queue, reader);
        }
        return !stopped;
    }

    private long firstOffset(MessageQueue queue) {
        OptionalLong committed =
                ownOffsets == null
                        ? await(calls.committed(options.group(), queue))
                        : ownOffsets.get(queue);
        if (committed.isPresent()) {
            return committed.getAsLong();
        }
        long first = startOffset(queue);
        if (ownOffsets != null) {
            ownOffsets.put(queue, first);
        }
        return first;
    }

    private long startOffset(MessageQueue queue) {
        StartFrom start = options.startFrom();
        if (start.isEarliest() || Names.isRetryTopic(queue.topic())) {
            return await(calls.minOffset(queue));
        }
        return start.timeMs() >= 0
                ? await(calls.offsetAt(queue, start.timeMs()))
                : await(calls.maxOffset(queue));
    }

    // --- leaving and committing

    /** Leaves a queue, unless its listener runs and has to be awaited. */
    private boolean leave(QueueReader reader) {
        reader.startLeaving();
        if (!deliverer.mayLeave(reader)) {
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

    /** After the threads of the listener have ended: commits and gives up everything. */
    void leaveAll() {
        readers.values().forEach(this::leave);
        if (ownOffsets != null) {
            ownOffsets.write();
        }
    }

    private CompletableFuture<Void> commit(MessageQueue queue, long offset) {
        if (ownOffsets == null) {
            return calls.commit(options.group(), queue, offset);
        }
        ownOffsets.put(queue, offset);
        return CompletableFuture.completedFuture(null);
    }

    private void commitChanged() {
        for (QueueReader reader : readers.values()) {
            Long offset = reader.uncommitted();
            if (offset != null) {
                commit(reader.queue, offset)
                        .thenAccept(done -> reader.committed(offset))
                        .exceptionally(later -> null);
            }
        }
        if (ownOffsets != null) {
            ownOffsets.write();
        }
    }

    /** On an I/O thread: an operator has moved offsets. The readers begin again there. */
    void reset(Map<MessageQueue, Long> offsets) {
        offsets.forEach(
                (queue, offset) -> {
                    QueueReader reader = readers.get(queue);
                    if (reader != null) {
                        reader.drop();
                        commit(queue, offset)
                                .whenComplete(
                                        (done, failure) -> {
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
