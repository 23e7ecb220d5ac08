package io.waystation.spi.protocol.topic;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Sends messages. Every operation needs the permission to publish to its topic. */
@ProviderType
public interface TopicProducer {
    /** Returns the largest body that this node accepts, in bytes. */
    int bodyBytesMax();

    /**
     * Returns whether this node knows that a topic stores the sends with one deduplication key
     * once.
     */
    boolean hasDuplicateWindow(String topic);

    /**
     * Checks a message without sending it, so that a plugin can refuse a batch as a whole. It
     * applies slightly stricter limits than {@link #send}, and checks no permission.
     *
     * @throws io.waystation.spi.protocol.ProtocolException {@code INVALID} or {@code TOO_LARGE}
     */
    void check(TopicMessage message);

    /**
     * Stores a message in a queue that the node chooses. Concurrent sends may be stored in any
     * order. A send whose master fails is repeated, and can then be stored twice.
     */
    CompletionStage<SendResult> send(TopicMessage message, long timeoutMs);

    /** Like {@link #send}, but also reports whether the message was a repeat. */
    CompletionStage<Sent> submit(TopicMessage message, long timeoutMs);

    /**
     * Like {@link #submit}, for a message whose deduplication key the client has given for this
     * very send, and not as one of the properties that it may have copied. A topic without a
     * duplicate window stores such messages with equal keys and content once within five minutes,
     * unless they are scheduled. They must have equal ids.
     */
    CompletionStage<Sent> submitWithOwnKey(TopicMessage message, long timeoutMs);

    /** Like {@link #send}, but consumers see the message only once its transaction is committed. */
    CompletionStage<SendResult> prepare(TopicMessage message, long timeoutMs);

    /**
     * Commits or rolls back a transaction.
     *
     * @param transactionId the id from a {@link SendResult} or a {@link TransactionCheck}
     */
    CompletionStage<Void> endTransaction(
            String topic, String messageId, String transactionId, boolean isCommit, long timeoutMs);

    /**
     * Cancels a scheduled message before its delivery, and returns its id. It also cancels the
     * copies that retries have stored, and fails with {@code IN_DOUBT} if another broker group of
     * the topic does not respond.
     */
    CompletionStage<String> recall(String topic, String recallHandle, long timeoutMs);

    /**
     * Sets the topics whose transaction checks this client answers, replacing any earlier call. A
     * master sends each check to one such client of the topic, on any node. Topics to which the
     * user may not publish yield no checks. A session with such topics does not expire.
     *
     * @param topics up to 1,024 topics; empty to stop
     * @param listener called on the connection's thread
     */
    void answerChecks(Set<String> topics, Consumer<TransactionCheck> listener);
}
