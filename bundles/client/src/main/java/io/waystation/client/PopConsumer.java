package io.waystation.client;

import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.ResetOffsetBody;
import io.waystation.wire.trace.TraceRecord;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Consumes messages by POP: the broker delivers each message to one member of the group and hides
 * it from the others for a limited time. An acknowledged message is consumed. An unacknowledged
 * message is redelivered when its invisibility expires, and is dead-lettered after too many
 * deliveries. Queues are not assigned to members, so members join and leave without a rebalance,
 * and a slow message does not block others. The consumer buffers no messages, and each method
 * blocks for its response. Thread-safe.
 *
 * <pre>{@code
 * for (PoppedMessage popped : consumer.pop(32, 20_000)) {
 *     try {
 *         bill(popped.message().body());
 *         consumer.acknowledge(popped);
 *     } catch (NotNowException e) {
 *         consumer.retry(popped, 30_000);
 *     }
 * }
 * }</pre>
 */
public final class PopConsumer implements AutoCloseable {

    private static final int ALL_QUEUES = -1;

    /** The long-poll timeout per broker when several brokers are polled in turn. */
    private static final long POLL_PER_BROKER_MS = 200;

    /**
     * The minimum duration of a polling round that returns no messages. A shorter round is followed
     * by a pause, to avoid a busy loop.
     */
    private static final long ROUND_NS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private final ClientCore core;
    private final PopOptions options;
    private final PopCalls calls;
    private final AtomicInteger roundRobin = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean registered;

    PopConsumer(ClientCore core, PopOptions options) {
        if (options.subscriptions().isEmpty()) {
            throw new IllegalArgumentException("a consumer needs a subscription");
        }
        this.core = core;
        this.options = options;
        calls = new PopCalls(core, options);
        core.membership().join(options.group(), new GroupMember());
        core.register(this);
    }

    /**
     * Describes this consumer in heartbeats. Broker notifications are ignored because POP has no
     * queue assignment.
     */
    private final class GroupMember implements Membership.Member {

        @Override
        public ConsumerData describe() {
            return new ConsumerData(
                    options.group(),
                    "CONSUME_POP",
                    "CLUSTERING",
                    options.startFrom().wireName(),
                    new ArrayList<>(options.subscriptions().values()));
        }

        @Override
        public void triggerRebalance() {
            // POP consumers have no queue assignment to rebalance.
        }

        @Override
        public void offsetsReset(ResetOffsetBody offsets) {
            // The broker tracks a POP group's offsets, so this client has none to reset.
        }
    }

    /**
     * Receives messages by polling the brokers one after another, until one has messages or the
     * timeout expires. Skips unreachable brokers.
     *
     * @param messagesMax the maximum number of messages to return, at least 1. A Waystation broker
     *     returns at most 256, and a RocketMQ broker at most 32
     * @param waitMs how long to wait for a message or an available broker; 0 polls each broker once
     * @return the received messages; empty if there were none
     * @throws WaystationException if no broker was reachable
     */
    public List<PoppedMessage> pop(int messagesMax, long waitMs) {
        ClientOptions.positive(messagesMax, "messagesMax");
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        for (boolean isFirst = true; ; isFirst = false) {
            Round round = new Round(messagesMax, deadlineNs, isFirst);
            List<PoppedMessage> popped = round.poll();
            if (!popped.isEmpty()) {
                intercept(popped);
                return popped;
            }
            if (deadlineNs - System.nanoTime() <= 0) {
                round.throwIfNoResponse();
                return popped;
            }
            round.pauseIfShort();
        }
    }

    private void intercept(List<PoppedMessage> popped) {
        if (!core.interceptors().isEmpty()) {
            List<ReceivedMessage> messages = new ArrayList<>(popped.size());
            popped.forEach(each -> messages.add(each.message()));
            core.interceptors().onPoll(options.group(), messages);
        }
    }

    /** One polling pass over all brokers of all subscribed topics. */
    private final class Round {
        private final int messagesMax;
        private final long deadlineNs;
        private final boolean isFirst;
        private final long startNs = System.nanoTime();
        private boolean hasResponse;
        private WaystationException failure =
                new WaystationException(Failure.UNAVAILABLE, "no readable broker is available");

        Round(int messagesMax, long deadlineNs, boolean isFirst) {
            this.messagesMax = messagesMax;
            this.deadlineNs = deadlineNs;
            this.isFirst = isFirst;
        }

        List<PoppedMessage> poll() {
            List<MessageQueue> sources = sources();
            int start = roundRobin.getAndIncrement() & Integer.MAX_VALUE;
            for (int i = 0; i < sources.size(); i++) {
                MessageQueue source = sources.get((start + i) % sources.size());
                try {
                    List<PoppedMessage> popped = pop(source, holdMs(sources.size()));
                    hasResponse = true;
                    if (!popped.isEmpty()) {
                        return popped;
                    }
                } catch (WaystationException e) {
                    failed(e);
                }
            }
            return Collections.emptyList();
        }

        /**
         * Returns the targets to poll. For each subscribed topic, there is one target per broker
         * group with readable queues. Every target has the queue id {@code ALL_QUEUES}.
         */
        private List<MessageQueue> sources() {
            checkOpen();
            Set<MessageQueue> sources = new LinkedHashSet<>();
            for (String topic : options.subscriptions().keySet()) {
                try {
                    for (MessageQueue queue : await(core.routes().get(topic)).readable()) {
                        sources.add(new MessageQueue(topic, queue.brokerName(), ALL_QUEUES));
                    }
                } catch (WaystationException e) {
                    failed(e);
                }
            }
            if (!registered && !sources.isEmpty()) {
                await(core.membership().heartbeat());
                registered = true;
            }
            return new ArrayList<>(sources);
        }

        private List<PoppedMessage> pop(MessageQueue source, long holdMs) {
            return Failures.await(
                    calls.pop(source, messagesMax, holdMs), holdMs + core.options().awaitMs());
        }

        private long holdMs(int sources) {
            long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            if (sources > 1) {
                remainingMs = isFirst ? 0 : Math.min(remainingMs, POLL_PER_BROKER_MS);
            }
            return Math.max(0, remainingMs);
        }

        private void failed(WaystationException e) {
            if (e.failure() == Failure.REFUSED || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            failure = e;
        }

        void throwIfNoResponse() {
            if (!hasResponse) {
                throw failure;
            }
        }

        void pauseIfShort() {
            if (!isFirst && System.nanoTime() - startNs < ROUND_NS_MIN) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ClientCore.BACKOFF_MS_MAX));
            }
        }
    }

    /**
     * Acknowledges a message.
     *
     * @throws WaystationException ({@code NOT_FOUND}) if the message's invisibility timeout has
     *     expired; the message is then redelivered
     */
    public void acknowledge(PoppedMessage message) {
        try {
            await(calls.acknowledge(message));
        } catch (WaystationException e) {
            if (e.failure() == Failure.NOT_FOUND) {
                message.trace().end(TraceRecord.Result.TIMED_OUT);
            }
            throw e;
        }
        message.trace().end(TraceRecord.Result.SUCCEEDED);
    }

    /**
     * Acknowledges messages with one request per broker. A message whose invisibility timeout has
     * expired is not acknowledged, and is redelivered.
     *
     * @throws WaystationException if a request failed; the other requests may have succeeded
     */
    public void acknowledge(Collection<PoppedMessage> messages) {
        for (CompletableFuture<Void> request : calls.acknowledge(messages)) {
            try {
                await(request);
            } catch (WaystationException e) {
                if (e.failure() != Failure.NOT_FOUND) {
                    throw e;
                }
            }
        }
        messages.forEach(message -> message.trace().end(TraceRecord.Result.SUCCEEDED));
    }

    /**
     * Restarts the period for which a message is hidden from other consumers. Use it if processing
     * takes longer than that period.
     *
     * @return the message with a new receipt, which invalidates the old one
     * @throws WaystationException NOT_FOUND if the period has already expired
     */
    public PoppedMessage changeInvisible(PoppedMessage message, long invisibleMs) {
        return await(calls.changeInvisible(message, invisibleMs));
    }

    /**
     * Requests that a message be redelivered to any member of the group. This counts as a delivery
     * attempt, and a message with too many attempts is dead-lettered.
     *
     * @param delayMs the minimum delay before the redelivery
     * @throws WaystationException ({@code NOT_FOUND}) if the message's invisibility timeout has
     *     expired; the message is then redelivered anyway
     */
    public void retry(PoppedMessage message, long delayMs) {
        message.trace().end(TraceRecord.Result.FAILED);
        changeInvisible(message, delayMs);
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new WaystationException(Failure.CLOSED, "the consumer is closed");
        }
    }

    private <T> T await(CompletableFuture<T> future) {
        return Failures.await(future, core.options().awaitMs());
    }

    /**
     * Closes the consumer. Unacknowledged messages are redelivered when their invisibility timeout
     * expires.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            core.membership().leave(options.group());
            core.unregister(this);
        }
    }
}
