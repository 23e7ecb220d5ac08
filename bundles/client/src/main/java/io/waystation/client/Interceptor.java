package io.waystation.client;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Observes a client's sends and deliveries, for tracing, metrics or common properties; see {@link
 * ClientOptions#interceptor}. An implementation must be thread-safe and should not block. If one of
 * its methods throws, the client logs that and continues without its result.
 */
public interface Interceptor {

    /**
     * Called once for each message on the sending thread, before the first attempt.
     *
     * @param result completes when the send has succeeded or failed, on a thread of the client
     * @return the message to send instead, such as a copy with another property
     */
    default Message onSend(Message message, CompletionStage<SendReceipt> result) {
        return message;
    }

    /**
     * Called on the thread that is about to pass messages to the application: before each call of a
     * listener, and before {@link PollingConsumer#poll} or {@link PopConsumer#pop} returns
     * messages.
     *
     * @param messages at least one message; the list must not be changed
     */
    default Scope onReceive(String consumerGroup, List<ReceivedMessage> messages) {
        return failure -> {};
    }

    /** The time during which a listener has the messages. */
    @FunctionalInterface
    interface Scope {
        /**
         * Called once, on the thread of {@link #onReceive}: after the listener, or at once for
         * polled messages.
         *
         * @param failure what the listener threw, or null
         */
        void close(@Nullable Throwable failure);
    }
}
