package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.message.Names;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends pull and offset requests to the broker of a queue. Thread-safe; no method blocks. */
final class QueueCalls {

    /** The pull flag that allows the broker to hold the request as a long poll. */
    private static final int SUSPEND = 0x2;

    /** The pull flag that makes the broker use the subscription in the request. */
    private static final int SUBSCRIPTION = 0x4;

    private final ClientCore core;
    private final boolean isConsumer;

    /**
     * Creates a sender of pull and offset requests.
     *
     * @param isConsumer true if the requests are sent for a consumer group member whose offsets the
     *     broker stores
     */
    QueueCalls(ClientCore core, boolean isConsumer) {
        this.core = core;
        this.isConsumer = isConsumer;
    }

    /**
     * Pulls messages.
     *
     * @param holdMs the long-poll timeout; 0 makes the broker respond immediately
     */
    CompletableFuture<PullResult> pull(
            String group,
            MessageQueue queue,
            long offset,
            SubscriptionData subscription,
            PullLimits limits,
            long holdMs) {
        RemotingCommand request =
                request(RequestCode.PULL_MESSAGE, queue)
                        .add("consumerGroup", group)
                        .add("queueOffset", offset)
                        .add("maxMsgNums", limits.messages)
                        .add("maxMsgBytes", limits.bytes)
                        .add("sysFlag", SUBSCRIPTION | (holdMs > 0 ? SUSPEND : 0))
                        .add("commitOffset", 0)
                        .add("suspendTimeoutMillis", holdMs)
                        .add("subscription", subscription.expression())
                        .add("subVersion", subscription.version())
                        .add("expressionType", subscription.expressionType())
                        .addIfPresent(
                                WaystationRequestCode.CONSUMER_FIELD, isConsumer ? "1" : null);
        long timeoutMs = holdMs + core.options().callTimeoutMs();
        return readAddress(queue)
                .thenCompose(address ->
                        core.brokers()
                                .invoke(
                                        address,
                                        request,
                                        timeoutMs,
                                        response ->
                                                PullResult.read(response, queue, subscription)));
    }

    /** The message and byte limits of one pull response. */
    static final class PullLimits {
        final int messages;
        final int bytes;

        PullLimits(int messages, int bytes) {
            this.messages = messages;
            this.bytes = bytes;
        }
    }

    CompletableFuture<Long> minOffset(MessageQueue queue) {
        return offset(queue, request(RequestCode.GET_MIN_OFFSET, queue));
    }

    /** Fetches the offset that the queue's next message will get. */
    CompletableFuture<Long> maxOffset(MessageQueue queue) {
        return offset(queue, request(RequestCode.GET_MAX_OFFSET, queue));
    }

    /**
     * Fetches the offset of the first message stored at or after the given time, or the end offset
     * if there is none.
     */
    CompletableFuture<Long> offsetAt(MessageQueue queue, long epochMs) {
        return offset(
                queue,
                request(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, queue).add("timestamp", epochMs));
    }

    /**
     * Fetches the store time of the first message at or after an offset; -1 if there is none or the
     * broker does not support the query.
     */
    CompletableFuture<Long> storeTimeFrom(MessageQueue queue, long offset) {
        return read(
                queue,
                earliestFrom(queue, offset),
                response ->
                        response.optionalLong("missing", -1) < 0
                                ? -1
                                : response.requiredLong("timestamp"));
    }

    /**
     * Counts the offsets from {@code offset} to the end of the queue that have no message, because
     * the message has expired or the offset was skipped.
     */
    CompletableFuture<Long> missingFrom(MessageQueue queue, long offset) {
        return read(
                queue,
                earliestFrom(queue, offset),
                response -> response.optionalLong("missing", 0));
    }

    private RemotingCommand earliestFrom(MessageQueue queue, long offset) {
        return request(RequestCode.GET_EARLIEST_MSG_STORETIME, queue).add("fromOffset", offset);
    }

    private CompletableFuture<Long> offset(MessageQueue queue, RemotingCommand request) {
        return read(queue, request, response -> response.requiredLong("offset"));
    }

    private <T> CompletableFuture<T> read(
            MessageQueue queue, RemotingCommand request, Function<RemotingCommand, T> read) {
        return readAddress(queue)
                .thenCompose(address ->
                        core.brokers()
                                .invokeForSuccess(
                                        address, request, core.options().callTimeoutMs(), read));
    }

    /** Fetches the group's committed offset in a queue, if it has one. */
    CompletableFuture<OptionalLong> committed(String group, MessageQueue queue) {
        return query(queue, offsetQuery(group, queue, false));
    }

    /**
     * Fetches the offset at which a consumer continues. Waystation also reports one for a queue in
     * which a group that reads the topic has not committed, so that its backlog is not skipped.
     */
    CompletableFuture<OptionalLong> resumeOffset(String group, MessageQueue queue) {
        return query(
                queue,
                offsetQuery(group, queue, false).add(WaystationRequestCode.CONSUMER_FIELD, "1"));
    }

    /**
     * Fetches the offset at which a group starts in a queue for which it has no committed offset.
     */
    CompletableFuture<Long> startOffset(
            ConsumerOptions options, MessageQueue queue, StartTime since) {
        StartFrom start = options.startFrom();
        if (start.isEarliest() || Names.isRetryTopic(queue.topic())) {
            return minOffset(queue);
        }
        if (start.timeMs() >= 0) {
            return offsetAt(queue, start.timeMs());
        }
        RemotingCommand end = request(RequestCode.GET_MAX_OFFSET, queue);
        // A broadcasting consumer would return to the creation whenever it loses its offsets.
        if (start.includesCreation() && !options.isBroadcasting()) {
            end.add(WaystationRequestCode.CREATION_OF_FIELD, options.group());
        }
        CompletableFuture<Long> latest = offsetSince(queue, end, since);
        if (!start.isBrokersChoice()) {
            return latest;
        }
        return latest.thenCompose(otherwise ->
                query(queue, offsetQuery(options.group(), queue, true))
                        .thenApply(offset -> offset.orElse(otherwise)));
    }

    /**
     * Fetches the offset of the first message that was stored after a consumer had started.
     *
     * @param end the request for the highest possible result
     */
    private CompletableFuture<Long> offsetSince(
            MessageQueue queue, RemotingCommand end, StartTime since) {
        long requestNs = System.nanoTime();
        return read(
                        queue,
                        end,
                        response -> {
                            // Only Waystation 1.1.0 and later report their time.
                            long nowMs =
                                    response.optionalLong(WaystationRequestCode.TIME_FIELD, -1);
                            long timeMs =
                                    nowMs < 0 ? since.wallMs() : since.onBroker(nowMs, requestNs);
                            return new SearchRange(timeMs, response.requiredLong("offset"));
                        })
                .thenCompose(range ->
                        offsetAt(queue, range.fromMs)
                                .thenApply(first -> Math.min(first, range.endOffset)));
    }

    /** The messages from a time on. Those from the end offset on arrive during the search. */
    private static final class SearchRange {
        final long fromMs;
        final long endOffset;

        SearchRange(long fromMs, long endOffset) {
            this.fromMs = fromMs;
            this.endOffset = endOffset;
        }
    }

    private RemotingCommand offsetQuery(String group, MessageQueue queue, boolean zeroIfNew) {
        return request(RequestCode.QUERY_CONSUMER_OFFSET, queue)
                .add("consumerGroup", group)
                .add("setZeroIfNotFound", zeroIfNew);
    }

    private CompletableFuture<OptionalLong> query(MessageQueue queue, RemotingCommand request) {
        return readAddress(queue)
                .thenCompose(address ->
                        core.brokers()
                                .invoke(
                                        address,
                                        request,
                                        core.options().callTimeoutMs(),
                                        QueueCalls::committed));
    }

    private static OptionalLong committed(RemotingCommand response) {
        return response.code() == ResponseCode.QUERY_NOT_FOUND
                ? OptionalLong.empty()
                : OptionalLong.of(Connections.requireSuccess(response).requiredLong("offset"));
    }

    CompletableFuture<Void> commit(String group, MessageQueue queue, long offset) {
        return commit(group, queue, offset, false);
    }

    /**
     * Commits an offset.
     *
     * @param isReset whether this is an operator's offset reset, which the broker audits
     */
    CompletableFuture<Void> commit(String group, MessageQueue queue, long offset, boolean isReset) {
        RemotingCommand request =
                request(RequestCode.UPDATE_CONSUMER_OFFSET, queue)
                        .add("consumerGroup", group)
                        .add("commitOffset", offset)
                        .addIfPresent(WaystationRequestCode.CONSUMER_FIELD, isConsumer ? "1" : null)
                        .addIfPresent(WaystationRequestCode.RESET_FIELD, isReset ? "true" : null);
        return readAddress(queue)
                .thenCompose(address ->
                        core.brokers()
                                .<Void>invokeForSuccess(
                                        address,
                                        request,
                                        core.options().callTimeoutMs(),
                                        response -> null));
    }

    /** Resolves the address of a broker from which the queue can be read. */
    CompletableFuture<String> readAddress(MessageQueue queue) {
        return core.routes()
                .get(queue.topic())
                .thenApply(route -> {
                    String address = route.readAddress(queue.brokerName());
                    if (address == null) {
                        throw new WaystationException(
                                Failure.UNAVAILABLE, "no broker has " + queue + " now");
                    }
                    return address;
                });
    }

    private static RemotingCommand request(int code, MessageQueue queue) {
        return RemotingCommand.request(code, Serialization.BINARY)
                .add("topic", queue.topic())
                .add("queueId", queue.queueId())
                .add("bname", queue.brokerName());
    }
}
