package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.BatchAck;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.PopCheck;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The requests of a consumer by POP. Any thread, nothing blocks. */
final class PopCalls {

    private static final int FROM_EARLIEST = 0;
    private static final int FROM_LATEST = 1;

    /** Brokers have a bound, too: ours 4,096. */
    private static final int RECEIPTS_MAX = 1_000;

    private final ClientCore core;
    private final PopOptions options;
    private final MasterCalls calls;

    PopCalls(ClientCore core, PopOptions options) {
        this.core = core;
        this.options = options;
        calls = new MasterCalls(core);
    }

    /** Asks one broker for messages of a topic; empty if it has none. */
    CompletableFuture<List<PoppedMessage>> pop(MessageQueue source, int messagesMax, long holdMs) {
        SubscriptionData subscription =
                Objects.requireNonNull(options.subscriptions().get(source.topic()));
        return calls.once(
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
                                .add("order", false),
                holdMs + core.options().callTimeoutMs(),
                answer -> popped(answer, source, subscription));
    }

    private List<PoppedMessage> popped(
            RemotingCommand answer, MessageQueue source, SubscriptionData subscription) {
        switch (answer.code()) {
            case ResponseCode.SUCCESS:
                break;
            case ResponseCode.PULL_NOT_FOUND:
            case ResponseCode.POLLING_TIMEOUT:
            case ResponseCode.POLLING_FULL:
                return new ArrayList<>();
            default:
                throw Failures.of(answer);
        }
        PopResponseHeader header = PopResponseHeader.decode(answer);
        List<PoppedMessage> wanted = new ArrayList<>();
        List<PoppedMessage> others = new ArrayList<>();
        List<String> storedTopics = new ArrayList<>();
        List<ReceivedMessage> messages =
                ReceivedMessage.all(
                        answer,
                        view -> {
                            storedTopics.add(view.topic());
                            return queue(source, view);
                        });
        for (int i = 0; i < messages.size(); i++) {
            ReceivedMessage message = messages.get(i);
            String mark = retryMark(source.topic(), storedTopics.get(i));
            PoppedMessage popped = new PoppedMessage(message, receipt(header, message, mark));
            (message.isWantedBy(subscription) ? wanted : others).add(popped);
        }
        // Their tags' hash is that of a wanted one: nobody of the group wants them.
        acknowledge(others);
        return wanted;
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

    /** A retry carries its receipt if its properties have room; other receipts are derived. */
    private static PopCheck receipt(
            PopResponseHeader header, ReceivedMessage message, String retryMark) {
        String brought = message.property(PropertyName.POP_CK);
        if (brought != null) {
            return PopCheck.decode(brought);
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
        return calls.untilTaken(
                message.message().queue(),
                () -> settle(RequestCode.ACK_MESSAGE, message),
                done -> null);
    }

    /** One future for each request that this takes. */
    List<CompletableFuture<Void>> acknowledge(Collection<PoppedMessage> messages) {
        Map<String, List<PoppedMessage>> byBroker = new LinkedHashMap<>();
        for (PoppedMessage message : messages) {
            byBroker.computeIfAbsent(message.receipt().brokerName(), name -> new ArrayList<>())
                    .add(message);
        }
        List<CompletableFuture<Void>> told = new ArrayList<>();
        for (List<PoppedMessage> all : byBroker.values()) {
            for (int from = 0; from < all.size(); from += RECEIPTS_MAX) {
                told.add(tell(all.subList(from, Math.min(all.size(), from + RECEIPTS_MAX))));
            }
        }
        return told;
    }

    private CompletableFuture<Void> tell(List<PoppedMessage> messages) {
        Map<String, List<PoppedMessage>> byAnswer = new LinkedHashMap<>();
        for (PoppedMessage message : messages) {
            PopCheck receipt = message.receipt();
            String answer =
                    message.message().queue().topic()
                            + ' '
                            + receipt.at(receipt.startOffset(), 0).encode();
            byAnswer.computeIfAbsent(answer, absent -> new ArrayList<>()).add(message);
        }
        List<BatchAck> acks = new ArrayList<>();
        for (List<PoppedMessage> of : byAnswer.values()) {
            List<Long> offsets = new ArrayList<>();
            of.forEach(message -> offsets.add(message.receipt().offset()));
            PoppedMessage any = of.get(0);
            acks.add(
                    new BatchAck(
                            options.group(),
                            any.message().queue().topic(),
                            any.receipt(),
                            offsets));
        }
        MessageQueue queue = messages.get(0).message().queue();
        return calls.untilTaken(
                queue,
                () ->
                        RemotingCommand.request(RequestCode.BATCH_ACK_MESSAGE, Serialization.BINARY)
                                .withBody(BatchAck.encode(queue.brokerName(), acks)),
                done -> null);
    }

    CompletableFuture<PoppedMessage> changeInvisible(PoppedMessage message, long invisibleMs) {
        PopCheck old = message.receipt();
        return calls.untilTaken(
                message.message().queue(),
                () ->
                        settle(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, message)
                                .add("invisibleTime", invisibleMs),
                answer -> {
                    PopResponseHeader header = PopResponseHeader.decode(answer);
                    PopCheck next =
                            new PopCheck(
                                            header.popTimeMs(),
                                            header.invisibleMs(),
                                            header.reviveQueue(),
                                            old.retryMark(),
                                            old.brokerName(),
                                            old.queueId())
                                    .at(old.offset(), old.offset());
                    return new PoppedMessage(message.message(), next);
                });
    }

    private RemotingCommand settle(int code, PoppedMessage message) {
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
