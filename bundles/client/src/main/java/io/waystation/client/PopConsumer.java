package io.waystation.client;

import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.ResetOffsetBody;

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
 * Consumes by POP: the broker gives each message to one asker of the group for a time. One that is
 * acknowledged is done with; one that is not comes again when its time is over, and goes to the
 * group's dead letters after too many deliveries. No queue belongs to anybody, so that members come
 * and go without a rebalance, and a slow message holds no other up. Holds nothing; every method
 * waits for its answer. Any thread.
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

    /** Where several brokers are asked in turn, each may wait so long for a message. */
    private static final long TURN_MS = 200;

    /** A broker that answers sooner than that, and gives nothing, is not asked again at once. */
    private static final long TURN_NS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private final ClientCore core;
    private final PopOptions options;
    private final PopCalls calls;
    private final AtomicInteger turn = new AtomicInteger();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean announced;

    PopConsumer(ClientCore core, PopOptions options) {
        if (options.subscriptions().isEmpty()) {
            throw new IllegalArgumentException("a consumer needs a subscription");
        }
        this.core = core;
        this.options = options;
        calls = new PopCalls(core, options);
        core.membership().join(options.group(), new Voice());
        core.opened(this);
    }

    /** What brokers see. They share nothing out, so what they tell is of no concern. */
    private final class Voice implements Membership.Member {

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
        public void sharesChanged() {
            // Members of a group by POP do not share queues out.
        }

        @Override
        public void offsetsReset(ResetOffsetBody offsets) {
            // The broker knows where the group goes on.
        }
    }

    /**
     * Polls the brokers in turn until one has messages or the timeout expires. Skips unreachable
     * brokers.
     *
     * @param messagesMax at least 1; Waystation returns at most 256, RocketMQ 32
     * @param waitMs how long to wait for a message or an available broker; 0 polls each broker once
     * @return empty if there was no message
     * @throws WaystationException if no broker was reachable
     */
    public List<PoppedMessage> pop(int messagesMax, long waitMs) {
        ClientOptions.positive(messagesMax, "messagesMax");
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
        for (boolean isFirst = true; ; isFirst = false) {
            Round round = new Round(messagesMax, deadlineNs, isFirst);
            List<PoppedMessage> popped = round.ask();
            if (!popped.isEmpty()) {
                return popped;
            }
            if (deadlineNs - System.nanoTime() <= 0) {
                round.throwIfNobodyAnswered();
                return popped;
            }
            round.pauseIfShort();
        }
    }

    /** Each broker of each topic, asked once. */
    private final class Round {
        private final int messagesMax;
        private final long deadlineNs;
        private final boolean isFirst;
        private final long beganNs = System.nanoTime();
        private boolean isAnswered;
        private WaystationException failure =
                new WaystationException(Failure.UNAVAILABLE, "no readable broker is available");

        Round(int messagesMax, long deadlineNs, boolean isFirst) {
            this.messagesMax = messagesMax;
            this.deadlineNs = deadlineNs;
            this.isFirst = isFirst;
        }

        List<PoppedMessage> ask() {
            List<MessageQueue> sources = sources();
            int start = turn.getAndIncrement() & Integer.MAX_VALUE;
            for (int i = 0; i < sources.size(); i++) {
                MessageQueue source = sources.get((start + i) % sources.size());
                try {
                    List<PoppedMessage> popped = pop(source, holdMs(sources.size()));
                    isAnswered = true;
                    if (!popped.isEmpty()) {
                        return popped;
                    }
                } catch (WaystationException e) {
                    failed(e);
                }
            }
            return Collections.emptyList();
        }

        /** All queues of a topic at a broker, for each that has some. */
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
            if (!announced && !sources.isEmpty()) {
                await(core.membership().heartbeat());
                announced = true;
            }
            return new ArrayList<>(sources);
        }

        private List<PoppedMessage> pop(MessageQueue source, long holdMs) {
            return Failures.await(
                    calls.pop(source, messagesMax, holdMs), holdMs + core.options().awaitMs());
        }

        private long holdMs(int sources) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
            if (sources > 1) {
                leftMs = isFirst ? 0 : Math.min(leftMs, TURN_MS);
            }
            return Math.max(0, leftMs);
        }

        private void failed(WaystationException e) {
            if (e.failure() == Failure.REFUSED || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            failure = e;
        }

        void throwIfNobodyAnswered() {
            if (!isAnswered) {
                throw failure;
            }
        }

        void pauseIfShort() {
            if (!isFirst && System.nanoTime() - beganNs < TURN_NS_MIN) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ClientCore.BACKOFF_MS_MAX));
            }
        }
    }

    /**
     * Acknowledges a message.
     *
     * @throws WaystationException NOT_FOUND if its invisibility has expired, so that it is
     *     redelivered
     */
    public void acknowledge(PoppedMessage message) {
        await(calls.acknowledge(message));
    }

    /**
     * Acknowledges messages with one request per broker. Those whose invisibility has expired are
     * skipped and redelivered.
     *
     * @throws WaystationException if a request failed; others may have succeeded
     */
    public void acknowledge(Collection<PoppedMessage> messages) {
        for (CompletableFuture<Void> told : calls.acknowledge(messages)) {
            try {
                await(told);
            } catch (WaystationException e) {
                if (e.failure() != Failure.NOT_FOUND) {
                    throw e;
                }
            }
        }
    }

    /**
     * Restarts a message's invisibility period, for long processing.
     *
     * @return the message with a new receipt, which invalidates the old one
     * @throws WaystationException NOT_FOUND if its invisibility has expired
     */
    public PoppedMessage changeInvisible(PoppedMessage message, long invisibleMs) {
        return await(calls.changeInvisible(message, invisibleMs));
    }

    /**
     * Requests redelivery to any member. This counts as an attempt; after too many the message is
     * dead-lettered.
     *
     * @param delayMs the minimum delay
     * @throws WaystationException NOT_FOUND if its invisibility has expired, so that it is
     *     redelivered anyway
     */
    public void retry(PoppedMessage message, long delayMs) {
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
     * Closes the consumer. Unacknowledged messages are redelivered when their invisibility expires.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            core.membership().leave(options.group());
            core.closed(this);
        }
    }
}
