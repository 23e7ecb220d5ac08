package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.SendResponseHeader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends batches to brokers: selects a queue, sends the request, handles the response and retries
 * when that is safe. Runs on the calling thread, the I/O threads and the timer thread; no method
 * blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Sender {

    private static final long BUSY_BACKOFF_MS_MAX = 640;

    /**
     * The maximum number of attempts for a send that fails because its topic is unknown or not
     * writable. Such a send is retried because the cached route may be stale.
     */
    private static final int STALE_ROUTE_ATTEMPTS_MAX = 3;

    /**
     * How long before a retry the route is refreshed. Refreshing just before the retry makes it
     * likely that the route includes a newly elected master.
     */
    private static final long ROUTE_REFRESH_LEAD_MS = 5;

    private static final long AVOID_NS = TimeUnit.SECONDS.toNanos(2);

    private final ClientCore core;
    private final ProducerOptions options;
    private final Consumer<List<PendingSend>> release;
    private final AtomicInteger roundRobin = new AtomicInteger();

    /**
     * Maps each recently failed broker group to the time until which it is avoided. An avoided
     * group is used only if no other is available.
     */
    private final Map<String, Long> avoidUntilNs = new ConcurrentHashMap<>();

    /**
     * Creates a sender.
     *
     * @param release frees the producer's buffer space for the given messages. It is called once
     *     their sends have completed and no request references them
     */
    Sender(ClientCore core, ProducerOptions options, Consumer<List<PendingSend>> release) {
        this.core = core;
        this.options = options;
        this.release = release;
    }

    void send(SendBatch batch) {
        if (!retain(batch, send -> !send.future.isDone())) {
            batch.lane.finished(batch);
            return;
        }
        TopicRoute route = core.routes().cached(batch.lane.topic);
        if (route != null) {
            attempt(batch, route);
            return;
        }
        core.routes()
                .forSending(batch.lane.topic)
                .whenComplete((found, thrown) -> {
                    if (thrown == null) {
                        attempt(batch, found);
                    } else {
                        failed(batch, null, Failures.ofRouteLookup(thrown));
                    }
                });
    }

    /** Removes the expired messages from a batch. Returns false if none remain. */
    private boolean retain(SendBatch batch, Predicate<PendingSend> isPending) {
        List<PendingSend> expired = new ArrayList<>(0);
        for (PendingSend send : batch.sends) {
            if (!isPending.test(send)) {
                expired.add(send);
            }
        }
        if (!expired.isEmpty()) {
            List<PendingSend> remaining = new ArrayList<>(batch.sends);
            remaining.removeAll(new HashSet<>(expired));
            batch.sends = remaining;
            release.accept(expired);
        }
        return !batch.sends.isEmpty();
    }

    private void attempt(SendBatch batch, TopicRoute route) {
        MessageQueue queue = selectQueue(batch, route);
        String address = queue == null ? null : route.master(queue.brokerName());
        if (queue == null || address == null) {
            failed(batch, null, route.notWritable());
            return;
        }
        // A message can expire while its route is looked up.
        if (!retain(batch, PendingSend::tryStartAttempt)) {
            batch.lane.finished(batch);
            return;
        }
        long remainingMs = 1;
        long nowNs = System.nanoTime();
        for (PendingSend send : batch.sends) {
            remainingMs =
                    Math.max(remainingMs, TimeUnit.NANOSECONDS.toMillis(send.deadlineNs - nowNs));
        }
        long timeoutMs = Math.min(remainingMs, options.attemptTimeoutMs());
        core.brokers()
                .call(address, SendRequests.of(options.group(), queue, batch.sends), timeoutMs)
                .whenComplete((response, thrown) -> onResponse(batch, queue, response, thrown));
    }

    /**
     * Selects the lane's fixed queue if it has one, or else a queue for the deduplication key.
     * Otherwise selects round-robin, and skips recently failed brokers if possible.
     */
    private @Nullable MessageQueue selectQueue(SendBatch batch, TopicRoute route) {
        MessageQueue fixed = batch.lane.queue;
        if (fixed != null) {
            return fixed;
        }
        List<MessageQueue> queues = route.writable();
        if (queues.isEmpty()) {
            return null;
        }
        int start = roundRobin.getAndIncrement() & Integer.MAX_VALUE;
        List<MessageQueue> ofKey = queuesOfKey(batch, route);
        if (!ofKey.isEmpty()) {
            return ofKey.get(start % ofKey.size());
        }
        for (int i = 0; i < queues.size(); i++) {
            MessageQueue queue = queues.get((start + i) % queues.size());
            if (!queue.brokerName().equals(batch.failedBroker) && !isAvoided(queue.brokerName())) {
                return queue;
            }
        }
        return queues.get(start % queues.size());
    }

    /**
     * Returns the queues of the broker group whose duplicate window knows a message's key. Returns
     * none if there is no such group, or if it has just refused the message.
     */
    private static List<MessageQueue> queuesOfKey(SendBatch batch, TopicRoute route) {
        // A message with a key is never batched.
        PendingSend send = batch.sends.get(0);
        boolean hasWindow = route.hasDuplicateWindow() || send.message.hasOwnKey();
        String key = hasWindow ? send.message.deduplicationKey() : null;
        if (key == null) {
            return Collections.emptyList();
        }
        List<MessageQueue> queues = route.writableFor(key);
        boolean isRefused =
                queues.get(0).brokerName().equals(batch.failedBroker) && !send.isUncertain();
        return isRefused ? Collections.emptyList() : queues;
    }

    private boolean isAvoided(String brokerName) {
        if (avoidUntilNs.isEmpty()) {
            return false;
        }
        Long until = avoidUntilNs.get(brokerName);
        return until != null && until - System.nanoTime() > 0;
    }

    private void onResponse(
            SendBatch batch,
            MessageQueue queue,
            @Nullable RemotingCommand response,
            @Nullable Throwable thrown) {
        if (response == null) {
            failed(batch, queue, Failures.of(thrown == null ? new NullPointerException() : thrown));
            return;
        }
        try {
            SendReceipt.Safety safety = safety(response.code());
            if (safety == null) {
                failed(batch, queue, Failures.of(response));
            } else {
                stored(batch, queue, safety, SendResponseHeader.decode(response));
            }
        } catch (RuntimeException e) {
            failed(batch, queue, Failures.of(e));
        } finally {
            response.release();
        }
    }

    private static SendReceipt.@Nullable Safety safety(int code) {
        switch (code) {
            case ResponseCode.SUCCESS:
                return SendReceipt.Safety.STORED;
            case ResponseCode.FLUSH_DISK_TIMEOUT:
                return SendReceipt.Safety.FLUSH_DISK_TIMEOUT;
            case ResponseCode.FLUSH_SLAVE_TIMEOUT:
                return SendReceipt.Safety.FLUSH_SLAVE_TIMEOUT;
            case ResponseCode.SLAVE_NOT_AVAILABLE:
                return SendReceipt.Safety.SLAVE_NOT_AVAILABLE;
            default:
                return null;
        }
    }

    private void stored(
            SendBatch batch,
            MessageQueue requested,
            SendReceipt.Safety safety,
            SendResponseHeader header) {
        MessageQueue queue =
                header.queueId() == requested.queueId()
                        ? requested
                        : new MessageQueue(
                                requested.topic(), requested.brokerName(), header.queueId());
        List<PendingSend> sends = batch.sends;
        List<SendReceipt> receipts = new ArrayList<>(sends.size());
        String ids = header.messageId();
        int from = 0;
        for (int i = 0; i < sends.size(); i++) {
            int comma = ids.indexOf(',', from);
            int end = comma < 0 ? ids.length() : comma;
            String id = ids.substring(Math.min(from, end), end);
            long offset = header.queueOffset() + i;
            receipts.add(
                    sends.get(i)
                            .receipt(
                                    id,
                                    queue,
                                    offset,
                                    safety,
                                    header.isRepeat(i),
                                    header.recallHandle()));
            // Advance to the next id in the comma-separated list, or reuse this id if it is the
            // last. A broker that stores the batch as one message returns a single id for all
            // messages.
            from = comma < 0 ? from : comma + 1;
        }
        batch.lane.finished(batch);
        complete(sends, receipts);
        TopicRoute route = core.routes().cached(requested.topic());
        if (route != null && route.provisional()) {
            core.routes().refreshAfterFailure(requested.topic());
        }
    }

    private void complete(List<PendingSend> sends, List<SendReceipt> receipts) {
        settle(
                sends,
                () -> {
                    for (int i = 0; i < sends.size(); i++) {
                        sends.get(i).future.complete(receipts.get(i));
                    }
                });
    }

    /**
     * Completes the futures of the given sends, and then releases their buffer space. This runs on
     * a callback thread unless all of the sends are synchronous.
     */
    private void settle(List<PendingSend> sends, Runnable completion) {
        boolean synchronous = true;
        for (PendingSend send : sends) {
            synchronous &= send.synchronous;
        }
        Runnable both =
                () -> {
                    completion.run();
                    release.accept(sends);
                };
        if (synchronous) {
            both.run();
        } else {
            core.callback(both);
        }
    }

    /**
     * Retries or fails a batch.
     *
     * @param queue the queue of the failed request, or null if no request could be made
     */
    private void failed(
            SendBatch batch, @Nullable MessageQueue queue, WaystationException failure) {
        batch.attempts++;
        for (PendingSend send : batch.sends) {
            if (queue == null) {
                send.lacksRoute(failure);
            } else {
                send.attemptFailed(failure);
            }
        }
        if (failure.failure() == Failure.REFUSED
                && !mayBeStaleRoute(failure)
                && batch.sends.size() > 1) {
            // A single invalid message may have caused the broker to refuse the whole batch, so
            // retry each message individually.
            batch.lane.requeueUnbatched(batch);
        } else if (shouldRetry(batch, failure)) {
            retry(batch, queue, failure);
        } else {
            batch.lane.finished(batch);
            List<PendingSend> sends = batch.sends;
            settle(sends, () -> sends.forEach(PendingSend::fail));
        }
    }

    private boolean shouldRetry(SendBatch batch, WaystationException failure) {
        switch (failure.failure()) {
            case UNAVAILABLE:
            case OVERLOADED:
                return !core.isClosed();
            case UNCERTAIN:
                return options.resendUncertain() && !core.isClosed();
            default:
                return mayBeStaleRoute(failure)
                        && batch.attempts < STALE_ROUTE_ATTEMPTS_MAX
                        && !core.isClosed();
        }
    }

    /**
     * Returns whether a newer route might lead to a broker on which the topic exists and is
     * writable.
     */
    private static boolean mayBeStaleRoute(WaystationException failure) {
        return failure.failure() == Failure.NOT_FOUND
                || failure.responseCode() == ResponseCode.NO_PERMISSION;
    }

    private void retry(SendBatch batch, @Nullable MessageQueue queue, WaystationException failure) {
        if (queue != null && failure.failure() != Failure.OVERLOADED) {
            batch.failedBroker = queue.brokerName();
            avoidUntilNs.put(queue.brokerName(), System.nanoTime() + AVOID_NS);
            TopicRoute route = core.routes().cached(batch.lane.topic);
            String address = route == null ? null : route.master(queue.brokerName());
            if (failure.responseCode() == ResponseCode.GO_AWAY && address != null) {
                core.brokers().disconnect(address);
            }
        }
        boolean isBusy = failure.failure() == Failure.OVERLOADED;
        long maxMs = isBusy ? BUSY_BACKOFF_MS_MAX : ClientCore.BACKOFF_MS_MAX;
        long pauseMs = ClientCore.backoffMs(batch.attempts, maxMs);
        core.schedule(
                core.routes().laterRefresh(batch.lane.topic), pauseMs - ROUTE_REFRESH_LEAD_MS);
        core.schedule(() -> send(batch), pauseMs);
    }
}
