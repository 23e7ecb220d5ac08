package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;

import java.util.concurrent.CompletableFuture;

/**
 * Sends messages that the listener failed to process back to their broker, which redelivers or
 * dead-letters them. Thread-safe; no method blocks.
 */
final class SendBack {

    /**
     * The delay level that lets the broker choose the redelivery delay, based on the number of
     * deliveries so far.
     */
    private static final int BROKERS_DELAY = 0;

    private static final int DEAD_LETTER = -1;

    private final ClientCore core;
    private final ConsumerOptions options;

    SendBack(ClientCore core, ConsumerOptions options) {
        this.core = core;
        this.options = options;
    }

    /**
     * Requests a later redelivery. The broker dead-letters the message if this was its last
     * attempt.
     */
    CompletableFuture<Void> retryLater(ReceivedMessage message) {
        return send(message, BROKERS_DELAY);
    }

    CompletableFuture<Void> deadLetter(ReceivedMessage message) {
        return send(message, DEAD_LETTER);
    }

    private CompletableFuture<Void> send(ReceivedMessage message, int delayLevel) {
        TopicRoute route = core.routes().cached(message.queue().topic());
        String address = route == null ? null : route.master(message.queue().brokerName());
        if (address == null) {
            CompletableFuture<Void> failed = new CompletableFuture<>();
            failed.completeExceptionally(
                    new WaystationException(
                            Failure.UNAVAILABLE, "no master for " + message.queue()));
            return failed;
        }
        RemotingCommand request =
                RemotingCommand.request(RequestCode.CONSUMER_SEND_MSG_BACK, Serialization.BINARY)
                        .add("offset", message.physicalOffset())
                        .add("group", options.group())
                        .add("delayLevel", delayLevel)
                        .add("originMsgId", message.brokerMessageId())
                        .add("originTopic", message.topic())
                        .add("maxReconsumeTimes", options.maxAttempts() - 1)
                        .add("bname", message.queue().brokerName());
        return core.brokers()
                .<Void>invokeForSuccess(
                        address, request, core.options().callTimeoutMs(), response -> null);
    }
}
