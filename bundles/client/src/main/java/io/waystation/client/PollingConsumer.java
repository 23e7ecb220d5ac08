package io.waystation.client;

import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.ResetOffsetBody;
import io.waystation.wire.body.SubscriptionData;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A consumer from which the application polls messages. It reads either the queues that the group
 * assigns to it ({@link #subscribe}) or queues that the application chooses ({@link #assign}).
 * Messages count as consumed at the next {@link #poll} or {@link #commit}, so delivery is at least
 * once. It buffers one pull response per queue. Thread-safe, but only one thread should poll and
 * process.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class PollingConsumer implements AutoCloseable {
    /**
     * Observes rebalances. Called on the consumer's thread, before new queues are read, so it may
     * seek.
     */
    @FunctionalInterface
    public interface AssignmentListener {
        void onAssigned(String topic, List<MessageQueue> all, List<MessageQueue> assigned);
    }

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);

    private static final long TICK_MS = 100;
    private static final long REBALANCE_RETRY_MS = 500;

    private final ClientCore core;
    private final ConsumerOptions options;
    private final AssignmentListener listener;
    private final QueueCalls calls;
    private final QueueCursors cursors;
    private final RebalanceWarnings warnings;
    private final ScheduledExecutorService coordinator;
    private final Map<String, SubscriptionData> subscriptions = new ConcurrentHashMap<>();
    private final Map<String, StartTime> starts = new ConcurrentHashMap<>();
    private volatile boolean isManual;
    private volatile long rebalanceAtNs = System.nanoTime();
    private volatile long commitAtNs = System.nanoTime();

    PollingConsumer(ClientCore core, ConsumerOptions options, AssignmentListener listener) {
        if (options.isOrdered() || options.offsetFile() != null) {
            throw new IllegalArgumentException(
                    "a polling consumer supports neither queue locks nor an offset file");
        }
        this.core = core;
        this.options = options;
        this.listener = listener;
        calls = new QueueCalls(core, !options.isBroadcasting());
        cursors = new QueueCursors(core, options);
        warnings = new RebalanceWarnings(options.group());
        options.subscriptions().values().forEach(this::subscribe);
        core.register(this);
        coordinator =
                Executors.newSingleThreadScheduledExecutor(
                        ClientCore.threadFactory("waystation-keeper-" + options.group()));
        coordinator.scheduleWithFixedDelay(this::maintain, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Joins the group for a topic; see {@link ConsumerOptions#subscribe(String, String)}.
     *
     * @throws IllegalStateException if {@link #assign} was called
     */
    public void subscribe(String topic, String tags) {
        subscribe(ConsumerOptions.subscription(topic, tags, SubscriptionData.TAG));
    }

    /**
     * Joins the group for a topic like {@link #subscribe(String, String)}, with an SQL92 condition.
     */
    public void subscribeSql(String topic, String condition) {
        subscribe(ConsumerOptions.subscription(topic, condition, SubscriptionData.SQL92));
    }

    private synchronized void subscribe(SubscriptionData subscription) {
        if (isManual) {
            throw new IllegalStateException("a consumer with assigned queues cannot subscribe");
        }
        if (subscriptions.isEmpty()) {
            core.membership().join(options.group(), new GroupMember());
        }
        starts.computeIfAbsent(subscription.topic(), topic -> new StartTime());
        subscriptions.put(subscription.topic(), subscription);
        rebalanceAtNs = System.nanoTime();
    }

    /**
     * Reads exactly these queues from now on, without joining the group.
     *
     * @throws IllegalStateException if the consumer has a subscription
     */
    public void assign(Collection<MessageQueue> queues) {
        List<QueueCursor> revoked;
        synchronized (this) {
            if (!subscriptions.isEmpty()) {
                throw new IllegalStateException(
                        "a consumer with a subscription cannot assign queues");
            }
            isManual = true;
            revoked = cursors.remove(cursor -> !queues.contains(cursor.queue));
            StartTime now = new StartTime();
            for (MessageQueue queue : queues) {
                starts.put(queue.topic(), now);
                cursors.add(
                        Collections.singleton(queue),
                        ConsumerOptions.subscription(
                                queue.topic(), SubscriptionData.ALL, SubscriptionData.TAG));
            }
            cursors.activate();
        }
        autoCommit(revoked);
        findPositions();
    }

    /**
     * Returns the next messages of one queue, or none after the timeout. An unavailable broker is
     * retried.
     *
     * @throws WaystationException if a broker refuses this consumer, or the consumer is closed
     * @throws IllegalStateException if the consumer has neither subscribed nor assigned queues
     */
    public List<ReceivedMessage> poll(long timeoutMs) throws InterruptedException {
        if (!isManual && subscriptions.isEmpty()) {
            throw new IllegalStateException("subscribe or assign queues before polling");
        }
        List<ReceivedMessage> messages = cursors.poll(timeoutMs);
        // The application reports no result for a polled message.
        DeliveryTrace unused = core.tracer().deliver(options.group(), messages);
        core.interceptors().onPoll(options.group(), messages);
        return messages;
    }

    /**
     * Sets the offset from which the next poll reads a queue. If it is outside the queue, reading
     * continues at the oldest message, with a warning.
     *
     * @throws IllegalStateException if the queue is not assigned to this consumer
     * @throws IllegalArgumentException if the offset is negative
     */
    public void seek(MessageQueue queue, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("the offset is negative: " + offset);
        }
        cursors.seek(queue, offset);
    }

    /**
     * Pauses or resumes the reading of a queue.
     *
     * @throws IllegalStateException if the queue is not assigned to this consumer
     */
    public void setPaused(MessageQueue queue, boolean paused) {
        cursors.setPaused(queue, paused);
    }

    /**
     * Commits everything that polls have returned, and waits for the responses. During a failover
     * it retries for twice the call timeout plus the connect timeout. A broadcasting consumer
     * commits nothing.
     *
     * @throws WaystationException if an offset may not be committed, or the consumer is closed
     */
    public void commit() {
        cursors.markProcessed();
        long deadlineNs = afterNs(core.options().awaitMs());
        for (int failures = 1; ; failures++) {
            try {
                await(cursors.commit(cursors.all()));
                return;
            } catch (WaystationException e) {
                if (e.failure() == Failure.REFUSED
                        || e.failure() == Failure.NOT_FOUND
                        || isDue(deadlineNs)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(
                        TimeUnit.MILLISECONDS.toNanos(
                                ClientCore.backoffMs(failures, ClientCore.BACKOFF_MS_MAX)));
            }
        }
    }

    private void autoCommit(List<QueueCursor> toCommit) {
        try {
            if (options.isAutoCommit()) {
                await(cursors.commit(toCommit));
            }
        } catch (WaystationException e) {
            LOG.warn("offsets of {} not committed: {}", options.group(), Failures.message(e));
        }
    }

    /** Runs on the coordinator thread, and may block on responses. */
    private void maintain() {
        try {
            if (isDue(rebalanceAtNs)) {
                rebalanceAtNs = afterNs(options.rebalanceMs());
                for (SubscriptionData subscription : subscriptions.values()) {
                    if (!rebalance(subscription)) {
                        rebalanceAtNs = afterNs(REBALANCE_RETRY_MS);
                    }
                }
            }
            findPositions();
            if (isDue(commitAtNs)) {
                commitAtNs = afterNs(options.commitMs());
                autoCommit(cursors.all());
            }
        } catch (RuntimeException e) {
            // The executor would never run this task again after an exception.
            LOG.warn("failed to rebalance or commit for group {}", options.group(), e);
        }
    }

    private static long afterNs(long delayMs) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    private static boolean isDue(long timeNs) {
        return timeNs - System.nanoTime() <= 0;
    }

    /** Returns false if the rebalance must be retried soon. */
    private boolean rebalance(SubscriptionData subscription) {
        try {
            TopicRoute route = await(core.routes().get(subscription.topic()));
            Optional<WaystationException> refusal = await(core.membership().heartbeat());
            List<MessageQueue> assigned = QueueAllocation.allocate(core, options, route);
            if (assigned == null) {
                refusal.ifPresent(cursors::refuse);
                return false;
            }
            warnings.succeeded(subscription.topic());
            apply(subscription, route.readable(), assigned);
            return true;
        } catch (WaystationException e) {
            warnings.failed(subscription.topic(), e);
            return false;
        }
    }

    private void apply(
            SubscriptionData subscription, List<MessageQueue> all, List<MessageQueue> assigned) {
        List<QueueCursor> revoked =
                cursors.remove(cursor ->
                        cursor.queue.topic().equals(subscription.topic())
                                && !(assigned.contains(cursor.queue)
                                        && cursor.subscription.equals(subscription)));
        boolean hasNew = cursors.add(assigned, subscription);
        autoCommit(revoked);
        try {
            if (hasNew || !revoked.isEmpty()) {
                listener.onAssigned(subscription.topic(), all, assigned);
            }
        } catch (Throwable e) {
            LOG.warn("the assignment listener failed for {}", subscription.topic(), e);
        }
        cursors.activate();
    }

    /**
     * Fetches the first position in each new queue. A queue whose broker does not respond is tried
     * again at the next call.
     */
    private void findPositions() {
        for (QueueCursor cursor : cursors.withoutPosition()) {
            try {
                findPosition(cursor);
            } catch (WaystationException e) {
                LOG.debug("{} cannot be read yet", cursor.queue, e);
                if (e.failure() == Failure.REFUSED) {
                    cursors.refuse(e);
                } else {
                    core.routes().refreshAfterFailure(cursor.queue.topic());
                }
            }
        }
    }

    private void findPosition(QueueCursor cursor) {
        OptionalLong committed =
                options.isBroadcasting()
                        ? OptionalLong.empty()
                        : await(calls.resumeOffset(options.group(), cursor.queue));
        if (committed.isPresent()) {
            cursors.start(cursor, committed.getAsLong(), true);
            return;
        }
        StartTime since = Objects.requireNonNull(starts.get(cursor.queue.topic()));
        long first = await(calls.startOffset(options, cursor.queue, since));
        cursors.start(cursor, first, false);
        // Until the start offset is committed, the queue's next reader would skip to its end.
        commitAtNs = System.nanoTime();
    }

    private <T> T await(CompletableFuture<T> future) {
        return Failures.await(future, core.options().awaitMs());
    }

    /**
     * Leaves the group. The messages of the last poll are redelivered unless {@link #commit} was
     * called.
     */
    @Override
    public void close() {
        if (!cursors.close()) {
            return;
        }
        coordinator.shutdown();
        autoCommit(cursors.all());
        if (!subscriptions.isEmpty()) {
            core.membership().leave(options.group());
        }
        core.unregister(this);
    }

    private final class GroupMember implements Membership.Member {
        @Override
        public ConsumerData describe() {
            return new ConsumerData(
                    options.group(),
                    "CONSUME_ACTIVELY",
                    options.isBroadcasting() ? "BROADCASTING" : "CLUSTERING",
                    options.startFrom().wireName(),
                    new ArrayList<>(subscriptions.values()));
        }

        @Override
        public void triggerRebalance() {
            rebalanceAtNs = System.nanoTime();
        }

        @Override
        public void offsetsReset(ResetOffsetBody offsets) {
            cursors.reset(offsets.offsets());
        }
    }
}
