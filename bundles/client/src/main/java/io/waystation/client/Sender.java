package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.SendResponseHeader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Takes batches to brokers: chooses the queue, sends, reads the answer, tries again where that is
 * safe. Runs on whatever thread has something for it; nothing blocks.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Sender {

    private static final long BUSY_BACKOFF_MS_MAX = 640;

    /** Where a topic is unknown after that many tries, it is not there. */
    private static final int ATTEMPTS_TO_FIND = 3;

    /** Before a try its route is asked for, so late that a new master is found by it. */
    private static final long ROUTE_MS = 5;

    private static final long AVOID_NS = TimeUnit.SECONDS.toNanos(2);

    private final ClientCore core;
    private final ProducerOptions options;
    private final Consumer<List<PendingSend>> release;
    private final AtomicInteger turn = new AtomicInteger();

    /** Broker groups that failed, and until when they are taken only where there is no other. */
    private final Map<String, Long> avoidUntilNs = new ConcurrentHashMap<>();

    /**
     * @param release gets those whose future is completed and that no request holds any more
     */
    Sender(ClientCore core, ProducerOptions options, Consumer<List<PendingSend>> release) {
        this.core = core;
        this.options = options;
        this.release = release;
    }

    void send(SendBatch batch) {
        if (!dropExpired(batch)) {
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
                .whenComplete(
                        (found, thrown) -> {
                            if (thrown == null) {
                                attempt(batch, found);
                            } else {
                                failed(batch, null, Failures.of(thrown));
                            }
                        });
    }

    /** Takes those out whose deadline has passed; false if none is left. */
    private boolean dropExpired(SendBatch batch) {
        List<PendingSend> expired = new ArrayList<>(0);
        List<PendingSend> left = new ArrayList<>(batch.sends.size());
        for (PendingSend send : batch.sends) {
            (send.future.isDone() ? expired : left).add(send);
        }
        if (!expired.isEmpty()) {
            batch.sends = left;
            release.accept(expired);
        }
        return !left.isEmpty();
    }

    private void attempt(SendBatch batch, TopicRoute route) {
        MessageQueue queue = choose(batch, route);
        String address = queue == null ? null : route.master(queue.brokerName());
        if (queue == null || address == null) {
            String what = "no writable broker is available for " + batch.lane.topic;
            failed(batch, null, new WaystationException(Failure.UNAVAILABLE, what));
            return;
        }
        long leftMs = 1;
        long nowNs = System.nanoTime();
        for (PendingSend send : batch.sends) {
            send.attemptStarts();
            leftMs = Math.max(leftMs, TimeUnit.NANOSECONDS.toMillis(send.deadlineNs - nowNs));
        }
        long timeoutMs = Math.min(leftMs, options.attemptTimeoutMs());
        core.brokers()
                .call(address, SendRequests.of(options.group(), queue, batch.sends), timeoutMs)
                .whenComplete((response, thrown) -> answered(batch, queue, response, thrown));
    }

    /**
     * The queue of the lane; else queues in turn, those of failing brokers left out if possible.
     */
    private @Nullable MessageQueue choose(SendBatch batch, TopicRoute route) {
        MessageQueue fixed = batch.lane.queue;
        if (fixed != null) {
            return fixed;
        }
        List<MessageQueue> queues = route.writable();
        if (queues.isEmpty()) {
            return null;
        }
        int start = turn.getAndIncrement() & Integer.MAX_VALUE;
        for (int i = 0; i < queues.size(); i++) {
            MessageQueue queue = queues.get((start + i) % queues.size());
            if (!queue.brokerName().equals(batch.failedBroker) && !isAvoided(queue.brokerName())) {
                return queue;
            }
        }
        return queues.get(start % queues.size());
    }

    private boolean isAvoided(String brokerName) {
        if (avoidUntilNs.isEmpty()) {
            return false;
        }
        Long until = avoidUntilNs.get(brokerName);
        return until != null && until - System.nanoTime() > 0;
    }

    private void answered(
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
            MessageQueue asked,
            SendReceipt.Safety safety,
            SendResponseHeader header) {
        MessageQueue queue =
                header.queueId() == asked.queueId()
                        ? asked
                        : new MessageQueue(asked.topic(), asked.brokerName(), header.queueId());
        List<PendingSend> sends = batch.sends;
        List<SendReceipt> receipts = new ArrayList<>(sends.size());
        String ids = header.messageId();
        int from = 0;
        for (int i = 0; i < sends.size(); i++) {
            int comma = ids.indexOf(',', from);
            int end = comma < 0 ? ids.length() : comma;
            String id = ids.substring(Math.min(from, end), end);
            long offset = header.queueOffset() + i;
            receipts.add(sends.get(i).receipt(id, queue, offset, safety, header.recallHandle()));
            // A server that stored the batch as one message gives one id for all.
            from = comma < 0 ? from : comma + 1;
        }
        batch.lane.finished(batch);
        complete(sends, receipts);
        TopicRoute route = core.routes().cached(asked.topic());
        if (route != null && route.provisional()) {
            core.routes().renew(asked.topic());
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

    /** Completes futures on the thread that is right for them, then gives their room back. */
    private void settle(List<PendingSend> sends, Runnable completion) {
        boolean direct = true;
        for (PendingSend send : sends) {
            direct &= send.direct;
        }
        Runnable both =
                () -> {
                    completion.run();
                    release.accept(sends);
                };
        if (direct) {
            both.run();
        } else {
            core.callback(both);
        }
    }

    // --- failures

    private void failed(
            SendBatch batch, @Nullable MessageQueue queue, WaystationException failure) {
        batch.attempts++;
        for (PendingSend send : batch.sends) {
            send.attemptFailed(failure);
        }
        if (failure.failure() == Failure.REFUSED
                && !isElsewhere(failure)
                && batch.sends.size() > 1) {
            // One of them is bad, perhaps: the others need not suffer for it.
            batch.lane.again(batch);
        } else if (isRetried(batch, failure)) {
            retry(batch, queue, failure);
        } else {
            batch.lane.finished(batch);
            List<PendingSend> sends = batch.sends;
            settle(sends, () -> sends.forEach(PendingSend::fail));
        }
    }

    private boolean isRetried(SendBatch batch, WaystationException failure) {
        switch (failure.failure()) {
            case UNAVAILABLE:
            case OVERLOADED:
                return !core.isClosed();
            case UNCERTAIN:
                return options.resendUncertain() && !core.isClosed();
            default:
                return isElsewhere(failure)
                        && batch.attempts < ATTEMPTS_TO_FIND
                        && !core.isClosed();
        }
    }

    /** Perhaps the topic is, or may be written, where a newer route leads. */
    private static boolean isElsewhere(WaystationException failure) {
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
                core.brokers().drop(address);
            }
        }
        boolean isBusy = failure.failure() == Failure.OVERLOADED;
        long maxMs = isBusy ? BUSY_BACKOFF_MS_MAX : ClientCore.BACKOFF_MS_MAX;
        long pauseMs = ClientCore.backoffMs(batch.attempts, maxMs);
        core.later(() -> core.routes().renew(batch.lane.topic), pauseMs - ROUTE_MS);
        core.later(() -> send(batch), pauseMs);
    }
}
