package io.waystation.broker.group;

import java.util.List;

/**
 * Messages for one queue: stored one behind the other in one record, or not at all. The sender
 * subclasses it to be told; {@link #committed} finds results in this object and in the drafts.
 */
public abstract class SendCommand implements Completion {
    /** For {@link #queueId}: the group chooses the queue. */
    public static final int ANY_QUEUE = -1;

    private final String topic;
    private final List<MessageDraft> messages;
    private final int topicQueues;
    private int queueId;
    private long storeTimeMs;
    private Effect effect = Effect.NONE;

    /**
     * @param topic a legal name
     * @param queueId of the topic, or {@link #ANY_QUEUE}
     * @param topicQueues how many queues the sender would like when the topic has to be made
     * @param messages at least one
     */
    protected SendCommand(String topic, int queueId, int topicQueues, List<MessageDraft> messages) {
        this.topic = topic;
        this.queueId = queueId;
        this.topicQueues = topicQueues;
        this.messages = messages;
    }

    public final String topic() {
        return topic;
    }

    /** Once completed: where the messages are. */
    public final int queueId() {
        return queueId;
    }

    public final List<MessageDraft> messages() {
        return messages;
    }

    /** Once completed: the time that the group gave the messages. */
    public final long storeTimeMs() {
        return storeTimeMs;
    }

    final void with(Effect also) {
        effect = also;
    }

    final Effect effect() {
        return effect;
    }

    /**
     * Returns whether the response must wait for the commit under every strategy. A producer
     * identifies a half message by its position, which a failover can reuse until then. A consumer
     * moves its offset past a message once its retry or dead letter is acknowledged.
     */
    final boolean needsCommit() {
        return messages.getFirst().half() != null
                || Names.isRetry(topic())
                || Names.isDeadLetter(topic());
    }

    final int topicQueues() {
        return topicQueues;
    }

    /** Memory that waits with this command. */
    final long bytes() {
        long bytes = effect.lengthMax();
        for (int i = 0; i < messages.size(); i++) {
            MessageDraft draft = messages.get(i);
            bytes += MessageEncoder.FIXED_LENGTH_MAX;
            bytes += draft.body().remaining() + draft.properties().remaining();
        }
        return bytes;
    }

    final void place(int atQueue, long atTimeMs) {
        queueId = atQueue;
        storeTimeMs = atTimeMs;
    }
}
