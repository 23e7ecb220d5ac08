package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What is asked of one queue's broker. Any thread, nothing blocks. */
final class QueueCalls {

    /** Bits of a pull: it may be held back; its subscription counts. */
    private static final int SUSPEND = 0x2;

    private static final int SUBSCRIPTION = 0x4;

    private final ClientCore core;
    private final boolean isConsumer;

    /**
     * @param isConsumer whether the caller is a group member whose offsets the broker keeps
     */
    QueueCalls(ClientCore core, boolean isConsumer) {
        this.core = core;
        this.isConsumer = isConsumer;
    }

    /**
     * Pulls messages.
     *
     * @param holdMs how long the broker may wait for a message; 0: it answers at once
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
        return reader(queue)
                .thenCompose(
                        address ->
                                core.brokers()
                                        .ask(
                                                address,
                                                request,
                                                timeoutMs,
                                                answer ->
                                                        PullResult.read(
                                                                answer, queue, subscription)));
    }

    /** How much one answer to a pull may bring. */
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

    /** The offset that the next message will have. */
    CompletableFuture<Long> maxOffset(MessageQueue queue) {
        return offset(queue, request(RequestCode.GET_MAX_OFFSET, queue));
    }

    /** The first message stored at or after that time; behind the last one if there is none. */
    CompletableFuture<Long> offsetAt(MessageQueue queue, long epochMs) {
        return offset(
                queue,
                request(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, queue).add("timestamp", epochMs));
    }

    /** The store time of the first message at or after an offset; -1 if none or unsupported. */
    CompletableFuture<Long> storeTimeFrom(MessageQueue queue, long offset) {
        return number(
                queue,
                earliestFrom(queue, offset),
                response ->
                        response.optionalLong("missing", -1) < 0
                                ? -1
                                : response.requiredLong("timestamp"));
    }

    /** How many offsets from this one to the end of the queue have expired or lie in a gap. */
    CompletableFuture<Long> missingFrom(MessageQueue queue, long offset) {
        return number(
                queue,
                earliestFrom(queue, offset),
                response -> response.optionalLong("missing", 0));
    }

    private RemotingCommand earliestFrom(MessageQueue queue, long offset) {
        return request(RequestCode.GET_EARLIEST_MSG_STORETIME, queue).add("fromOffset", offset);
    }

    private CompletableFuture<Long> offset(MessageQueue queue, RemotingCommand request) {
        return number(queue, request, response -> response.requiredLong("offset"));
    }

    private CompletableFuture<Long> number(
            MessageQueue queue, RemotingCommand request, Function<RemotingCommand, Long> read) {
        return reader(queue)
                .thenCompose(
                        address ->
                                core.brokers()
                                        .askForSuccess(
                                                address,
                                                request,
                                                core.options().callTimeoutMs(),
                                                read));
    }

    /** The offset of the group's next message there, if it has one. */
    CompletableFuture<OptionalLong> committed(String group, MessageQueue queue) {
        RemotingCommand request =
                request(RequestCode.QUERY_CONSUMER_OFFSET, queue)
                        .add("consumerGroup", group)
                        .add("setZeroIfNotFound", false);
        return reader(queue)
                .thenCompose(
                        address ->
                                core.brokers()
                                        .ask(
                                                address,
                                                request,
                                                core.options().callTimeoutMs(),
                                                QueueCalls::committed));
    }

    private static OptionalLong committed(RemotingCommand answer) {
        return answer.code() == ResponseCode.QUERY_NOT_FOUND
                ? OptionalLong.empty()
                : OptionalLong.of(Connections.succeeded(answer).requiredLong("offset"));
    }

    CompletableFuture<Void> commit(String group, MessageQueue queue, long offset) {
        return commit(group, queue, offset, false);
    }

    /**
     * @param isReset whether an operator moves the offset, which the broker audits
     */
    CompletableFuture<Void> commit(String group, MessageQueue queue, long offset, boolean isReset) {
        RemotingCommand request =
                request(RequestCode.UPDATE_CONSUMER_OFFSET, queue)
                        .add("consumerGroup", group)
                        .add("commitOffset", offset)
                        .addIfPresent(WaystationRequestCode.CONSUMER_FIELD, isConsumer ? "1" : null)
                        .addIfPresent(WaystationRequestCode.RESET_FIELD, isReset ? "true" : null);
        return reader(queue)
                .thenCompose(
                        address ->
                                core.brokers()
                                        .<Void>askForSuccess(
                                                address,
                                                request,
                                                core.options().callTimeoutMs(),
                                                answer -> null));
    }

    /** Where the queue can be read now. */
    CompletableFuture<String> reader(MessageQueue queue) {
        return core.routes()
                .get(queue.topic())
                .thenApply(
                        route -> {
                            String address = route.reader(queue.brokerName());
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
