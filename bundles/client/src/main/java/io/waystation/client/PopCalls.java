package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.BatchAck;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.PopCheck;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Sends the requests of a POP consumer. Thread-safe; no method blocks. */
final class PopCalls {

    private static final int FROM_EARLIEST = 0;
    private static final int FROM_LATEST = 1;

    /**
     * The maximum number of messages that one batch request acknowledges. Waystation brokers accept
     * up to 4,096.
     */
    private static final int RECEIPTS_MAX = 1_000;

    /**
     * The range of offsets in one {@link BatchAck}, which has a bit for each. A response can span
     * far more, because a queue's offsets jump after a site failover or an unclean election.
     */
    private static final int BATCH_OFFSETS_MAX = 1 << 16;

    private final ClientCore core;
    private final PopOptions options;
    private final MasterCalls calls;

    PopCalls(ClientCore core, PopOptions options) {
        this.core = core;
        this.options = options;
        calls = new MasterCalls(core);
    }

    /** Pops messages of a topic from one broker. The result is empty if none are available. */
    CompletableFuture<List<PoppedMessage>> pop(MessageQueue source, int messagesMax, long holdMs) {
        SubscriptionData subscription =
                Objects.requireNonNull(options.subscriptions().get(source.topic()));
        return calls.invokeOnce(
                source,
                () ->
                        request(RequestCode.POP_MESSAGE, source)
                                .add("topic", source.topic())
                                .add("queueId", source.queueId())
                                .add("maxMsgNums", messagesMax)
                                .add("invisibleTime", options.invisibleMs())
                                .add("pollTime", holdMs)
                                .add("bornTime", System.currentTimeMillis())
                                .add(
                                        "initMode",
                                        options.startFrom().isEarliest()
                                                ? FROM_EARLIEST
                                                : FROM_LATEST)
                                .add("expType", subscription.expressionType())
                                .add("exp", subscription.expression())
                                .add("order", false)
                                .addIfPresent(WaystationRequestCode.START_FIELD, startField()),
                holdMs + core.options().callTimeoutMs(),
                response -> decodePopResponse(response, source, subscription));
    }

    private @Nullable String startField() {
        return options.startFrom().includesCreation()
                ? Long.toString(WaystationRequestCode.START_AT_CREATION)
                : null;
    }

    private List<PoppedMessage> decodePopResponse(
            RemotingCommand response, MessageQueue source, SubscriptionData subscription) {
        switch (response.code()) {
            case ResponseCode.SUCCESS:
                break;
            case ResponseCode.PULL_NOT_FOUND:
            case ResponseCode.POLLING_TIMEOUT:
            case ResponseCode.POLLING_FULL:
                return new ArrayList<>();
            default:
                throw Failures.of(response);
        }
        PopResponseHeader header = PopResponseHeader.decode(response);
        List<PoppedMessage> matching = new ArrayList<>();
        List<PoppedMessage> filtered = new ArrayList<>();
        List<String> storedTopics = new ArrayList<>();
        List<ReceivedMessage> messages =
                ReceivedMessage.decodeAll(
                        response,
                        view -> {
                            storedTopics.add(view.topic());
                            return queue(source, view);
                        });
        for (int i = 0; i < messages.size(); i++) {
            ReceivedMessage message = messages.get(i);
            String mark = retryMark(source.topic(), storedTopics.get(i));
            PopCheck receipt = receipt(header, message, mark);
            if (message.matches(subscription)) {
                DeliveryTrace trace = core.tracer().deliver(options.group(), message, 0);
                matching.add(new PoppedMessage(message, receipt, trace));
            } else {
                filtered.add(new PoppedMessage(message, receipt, DeliveryTrace.NONE));
            }
        }
        // Acknowledge the filtered messages without delivering them. The broker returned them only
        // because of a tag hash collision, and no member of the group subscribes to them.
        acknowledge(filtered);
        return matching;
    }

    private static String retryMark(String topic, String storedTopic) {
        if (storedTopic.equals(topic)) {
            return PopCheck.NORMAL;
        }
        return storedTopic.contains("+") ? PopCheck.RETRY_V2 : PopCheck.RETRY;
    }

    private static MessageQueue queue(MessageQueue source, StoredMessage message) {
        return new MessageQueue(source.topic(), source.brokerName(), message.queueId());
    }

    /**
     * Returns the receipt for acknowledging a popped message. A redelivered message carries its
     * receipt in the {@code POP_CK} property, unless that would exceed the size limit of the
     * properties. If the property is absent, the receipt is built from the response header.
     */
    private static PopCheck receipt(
            PopResponseHeader header, ReceivedMessage message, String retryMark) {
        String carried = message.property(PropertyName.POP_CK);
        if (carried != null) {
            return PopCheck.decode(carried);
        }
        MessageQueue queue = message.queue();
        return new PopCheck(
                        header.popTimeMs(),
                        header.invisibleMs(),
                        header.reviveQueue(),
                        retryMark,
                        queue.brokerName(),
                        queue.queueId())
                .at(header.startOffset(retryMark, queue.queueId()), message.offset());
    }

    CompletableFuture<Void> acknowledge(PoppedMessage message) {
        return calls.invokeWithRetry(
                message.message().queue(),
                () -> receiptRequest(RequestCode.ACK_MESSAGE, message),
                done -> null);
    }

    /** Acknowledges messages in batches, and returns one future per request. */
    List<CompletableFuture<Void>> acknowledge(Collection<PoppedMessage> messages) {
        Map<String, List<PoppedMessage>> byBroker = new LinkedHashMap<>();
        for (PoppedMessage message : messages) {
            byBroker.computeIfAbsent(message.receipt().brokerName(), name -> new ArrayList<>())
                    .add(message);
        }
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        for (List<PoppedMessage> all : byBroker.values()) {
            for (int from = 0; from < all.size(); from += RECEIPTS_MAX) {
                requests.add(
                        sendBatchAck(all.subList(from, Math.min(all.size(), from + RECEIPTS_MAX))));
            }
        }
        return requests;
    }

    private CompletableFuture<Void> sendBatchAck(List<PoppedMessage> messages) {
        Map<String, List<PoppedMessage>> byResponse = new LinkedHashMap<>();
        for (PoppedMessage message : messages) {
            String response =
                    message.message().queue().topic() + ' ' + batchStart(message).encode();
            byResponse.computeIfAbsent(response, absent -> new ArrayList<>()).add(message);
        }
        List<BatchAck> acks = new ArrayList<>();
        for (List<PoppedMessage> batch : byResponse.values()) {
            List<Long> offsets = new ArrayList<>();
            batch.forEach(message -> offsets.add(message.receipt().offset()));
            PoppedMessage any = batch.get(0);
            acks.add(
                    new BatchAck(
                            options.group(),
                            any.message().queue().topic(),
                            batchStart(any),
                            offsets));
        }
        MessageQueue queue = messages.get(0).message().queue();
        return calls.invokeWithRetry(
                queue,
                () ->
                        RemotingCommand.request(RequestCode.BATCH_ACK_MESSAGE, Serialization.BINARY)
                                .withBody(BatchAck.encode(queue.brokerName(), acks)),
                done -> null);
    }

    /** Returns the receipt that a message shares with the others of its {@link BatchAck}. */
    private static PopCheck batchStart(PoppedMessage message) {
        PopCheck receipt = message.receipt();
        long distance = receipt.offset() - receipt.startOffset();
        return receipt.at(receipt.offset() - distance % BATCH_OFFSETS_MAX, 0);
    }

    CompletableFuture<PoppedMessage> changeInvisible(PoppedMessage message, long invisibleMs) {
        PopCheck old = message.receipt();
        return calls.invokeWithRetry(
                message.message().queue(),
                () ->
                        receiptRequest(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, message)
                                .add("invisibleTime", invisibleMs),
                response -> {
                    PopResponseHeader header = PopResponseHeader.decode(response);
                    PopCheck next =
                            new PopCheck(
                                            header.popTimeMs(),
                                            header.invisibleMs(),
                                            header.reviveQueue(),
                                            old.retryMark(),
                                            old.brokerName(),
                                            old.queueId())
                                    .at(old.offset(), old.offset());
                    return new PoppedMessage(message.message(), next, message.trace());
                });
    }

    private RemotingCommand receiptRequest(int code, PoppedMessage message) {
        PopCheck receipt = message.receipt();
        MessageQueue queue = message.message().queue();
        return request(code, queue)
                .add("topic", receipt.topic(options.group(), queue.topic()))
                .add("queueId", receipt.queueId())
                .add("extraInfo", receipt.encode())
                .add("offset", receipt.offset());
    }

    private RemotingCommand request(int code, MessageQueue queue) {
        return RemotingCommand.request(code, Serialization.BINARY)
                .add("consumerGroup", options.group())
                .add("bname", queue.brokerName());
    }
}
