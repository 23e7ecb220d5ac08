package io.waystation.broker.remoting.produce;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.rate.RateLimiter;
import io.waystation.broker.rate.RateLimiter.Effect;
import io.waystation.broker.rate.RateLimits;
import io.waystation.broker.remoting.Refusals;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Slows down the sends that exceed a rate limit. They wait, and are refused only if the wait would
 * be long, because RocketMQ's clients retry without a pause or not at all. Thread-safe and
 * non-blocking.
 */
final class SendPacer {
    /** Well below the send timeout of RocketMQ's clients, which is 3 s for all attempts. */
    private static final long WAIT_NS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** Keeps waiting sends from exhausting the memory budget, which would pause other clients. */
    private static final long BYTES_MAX = 8 << 20;

    private final RateLimits limits;
    private final AtomicLong bytes = new AtomicLong();

    /** The waiting sends of each limit, oldest first. Guarded by this. */
    private final Map<RateLimiter, Deque<Waiting>> waiting = new HashMap<>();

    private record Waiting(PendingSend send, Runnable submit) {}

    SendPacer(RateLimits limits) {
        this.limits = limits;
    }

    /**
     * Submits a retained send now or later, or refuses it. It must not be {@linkplain OneWayPacer
     * one-way}.
     *
     * @param submit runs on the calling thread or on the timer thread
     */
    void pace(RateLimiter limiter, RemotingCommand request, PendingSend send, Runnable submit) {
        long waitNs =
                limiter.reserve(send.messages().size(), bytes.get() < BYTES_MAX ? WAIT_NS_MAX : 0);
        if (waitNs == 0 && !hasWaiting(limiter)) {
            submit.run();
        } else if (waitNs == RateLimiter.REFUSED) {
            limiter.count(Effect.REFUSED);
            send.respondRefused(refusal(request, send.topic()));
            send.release();
        } else {
            limiter.count(Effect.DELAYED);
            delay(limiter, waitNs, new Waiting(send, submit));
        }
    }

    private synchronized boolean hasWaiting(RateLimiter limiter) {
        return waiting.containsKey(limiter);
    }

    /**
     * Queues a send. Each timer releases the oldest one, so that late timers cannot reorder sends.
     */
    private void delay(RateLimiter limiter, long waitNs, Waiting send) {
        Deque<Waiting> queue;
        synchronized (this) {
            queue = waiting.computeIfAbsent(limiter, _ -> new ConcurrentLinkedDeque<>());
            queue.addLast(send);
        }
        bytes.addAndGet(send.send.retainedBytes());
        limits.delay(
                waitNs,
                () -> {
                    // Submit it before removing it, so that no new send overtakes it in between.
                    queue.getFirst().submit.run();
                    Waiting _ = remove(limiter, queue, true);
                },
                () ->
                        remove(limiter, queue, false)
                                .send
                                .refused(
                                        new Refusal(
                                                Refusal.Reason.BUSY,
                                                "the send cannot wait for its rate limit now")));
    }

    private synchronized Waiting remove(
            RateLimiter limiter, Deque<Waiting> queue, boolean isOldest) {
        Waiting removed = isOldest ? queue.removeFirst() : queue.removeLast();
        bytes.addAndGet(-removed.send.retainedBytes());
        if (queue.isEmpty()) {
            waiting.remove(limiter);
        }
        return removed;
    }

    private static RemotingCommand refusal(RemotingCommand request, String topic) {
        // RocketMQ's producers do not retry after FLOW_CONTROL.
        int code =
                ClientCompatibility.isOwnClient(request)
                        ? ResponseCode.FLOW_CONTROL
                        : ClientCompatibility.busyCode(request);
        return request.response(
                code,
                Refusals.RATE_LIMITED
                        + " for topic "
                        + topic
                        + "; send more slowly, or raise the limit");
    }
}
