package io.waystation.broker.group.produce;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;

import java.util.List;

/**
 * A request to store messages in one queue. They are written consecutively in one record, or not at
 * all. The sender subclasses it to receive the outcome; when {@link #committed} is called, the
 * results are available from this object and its drafts.
 */
public abstract class SendCommand implements Completion {
    /** The value of {@link #queueId} that lets the broker choose the queue. */
    public static final int ANY_QUEUE = -1;

    private final String topic;
    private List<MessageDraft> messages;
    private final int topicQueues;
    private int queueId;
    private long storeTimeMs;
    private SendEffect effect = SendEffect.NONE;

    /**
     * Creates a send command.
     *
     * @param topic a legal topic name
     * @param queueId a queue id of the topic, or {@link #ANY_QUEUE}
     * @param topicQueues the requested number of queues if the topic must be created
     * @param messages at least one message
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

    /**
     * Returns the queue id. After completion, this is the queue in which the messages were stored.
     */
    public final int queueId() {
        return queueId;
    }

    /**
     * Returns whether the sender means its queue id. Otherwise a priority topic stores a message
     * without a priority in its lowest queue.
     */
    protected boolean hasChosenQueue() {
        return queueId != ANY_QUEUE;
    }

    public final List<MessageDraft> messages() {
        return messages;
    }

    /** Leaves out the other messages. Must be called before the command is submitted. */
    protected final void storeOnly(List<MessageDraft> part) {
        messages = part;
    }

    /** Returns the store time assigned to the messages, once the command has completed. */
    public final long storeTimeMs() {
        return storeTimeMs;
    }

    public final void setEffect(SendEffect newEffect) {
        effect = newEffect;
    }

    final SendEffect effect() {
        return effect;
    }

    /**
     * Returns whether the response must wait for the commit, even under a strategy that
     * acknowledges early. This applies to a half message, because the producer identifies it by its
     * log position, and a failover can reuse an uncommitted position. It also applies to retry and
     * dead-letter messages, because the consumer moves its offset past the original message as soon
     * as it gets the response.
     */
    @Override
    public final boolean needsCommit() {
        return messages.getFirst().half() != null
                || Names.isRetry(topic())
                || Names.isDeadLetter(topic());
    }

    final int topicQueues() {
        return topicQueues;
    }

    /** Returns the estimated memory in bytes that this command holds while it is queued. */
    public final long bytes() {
        long bytes = effect.lengthMax();
        for (int i = 0; i < messages.size(); i++) {
            MessageDraft draft = messages.get(i);
            bytes += MessageEncoder.FIXED_LENGTH_MAX;
            bytes += draft.body().remaining() + draft.properties().remaining();
        }
        return bytes;
    }

    final void setResult(int atQueue, long atTimeMs) {
        queueId = atQueue;
        storeTimeMs = atTimeMs;
    }
}
