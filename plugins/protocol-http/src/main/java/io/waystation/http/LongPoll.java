package io.waystation.http;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.GroupStart;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.Received;
import io.waystation.spi.protocol.topic.TopicConsumer;
import io.waystation.spi.protocol.topic.TopicQueues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Asks a topic's broker groups in turn, until one has messages or the wait is over. Confined to the
 * connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class LongPoll {
    /** Waiting at several groups at once would take more messages than the client asked for. */
    private static final long WAIT_PER_GROUP_MS = 200;

    private final TopicConsumer consumer;
    private final ReceiveRequest wanted;
    private final List<String> groups = new ArrayList<>();
    private final BooleanSupplier isEnding;
    private final long deadlineNs;
    private final GroupStart start;
    private final CompletableFuture<Received> result = new CompletableFuture<>();
    private int turn;
    private long skipped;
    private boolean hasResponse;

    LongPoll(
            TopicConsumer consumer,
            ReceiveRequest wanted,
            GroupStart start,
            List<TopicQueues> route,
            BooleanSupplier isEnding) {
        this.start = start;
        this.consumer = consumer;
        this.wanted = wanted;
        this.isEnding = isEnding;
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(wanted.waitMs());
        route.stream()
                .filter(each -> each.readQueues() > 0)
                .forEach(each -> groups.add(each.brokerGroup()));
        Collections.shuffle(groups);
    }

    CompletionStage<Received> run() {
        if (groups.isEmpty()) {
            throw new ProtocolException(Reason.FORBIDDEN, "the topic is not readable");
        }
        poll();
        return result;
    }

    private void poll() {
        long waitMs = remainingMs();
        if (groups.size() > 1) {
            waitMs = turn < groups.size() ? 0 : Math.min(waitMs, WAIT_PER_GROUP_MS);
        }
        consumer.receiveKeepingFilter(
                        new ReceiveRequest(
                                wanted.topic(),
                                groups.get(turn++ % groups.size()),
                                wanted.queueId(),
                                wanted.filterType(),
                                wanted.filter(),
                                wanted.messagesMax(),
                                wanted.invisibleMs(),
                                waitMs,
                                wanted.attemptId()),
                        start)
                .whenComplete(this::proceed);
    }

    private void proceed(Received received, @Nullable Throwable failure) {
        hasResponse |= failure == null;
        skipped += failure == null ? received.skipped() : 0;
        boolean isOver =
                isEnding.getAsBoolean()
                        || groups.size() == 1
                        || (turn >= groups.size() && remainingMs() == 0);
        if (failure == null && !received.deliveries().isEmpty()) {
            result.complete(new Received(received.deliveries(), skipped));
        } else if (failure != null
                && (!isUnavailable(failure)
                        || (!hasResponse && (isOver || turn >= groups.size())))) {
            result.completeExceptionally(failure);
        } else if (isOver) {
            result.complete(new Received(List.of(), skipped));
        } else {
            poll();
        }
    }

    /** The other groups can still deliver while one has no master. */
    private static boolean isUnavailable(Throwable failure) {
        return Response.unwrap(failure) instanceof ProtocolException known
                && known.reason() == Reason.UNAVAILABLE;
    }

    private long remainingMs() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime()));
    }
}
