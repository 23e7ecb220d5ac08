package io.waystation.broker.group.pop;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * A POP request. The caller subclasses it to receive the result. The subclass first receives the
 * messages, and then exactly one call to {@link #committed} (the messages now belong to this
 * consumer), {@link #completeEmpty} or {@link #refused}.
 *
 * <p>Ordered POP always commits the delivery to the log before responding. Unordered POP may
 * respond first and write the log entry within milliseconds. If the master fails in between, the
 * next master redelivers the messages and rejects their old receipts.
 */
public abstract class PopCommand implements Completion {
    /** The value of {@link Parameters#queueId} that selects any queue of the topic. */
    public static final int ANY_QUEUE = -1;

    private final Parameters parameters;
    private long popTimeMs;
    private long remaining;

    /**
     * The parameters of a POP request.
     *
     * @param retryTopic the POP retry topic in the former name format. The retry topic in the V2
     *     format is read as well
     * @param queueId a queue id of the topic, or {@link #ANY_QUEUE}
     * @param messagesMax the maximum number of messages; at least 1
     * @param bytesMax the maximum response size; the first message is returned even if it is larger
     * @param invisibleMs how long the messages stay invisible to other consumers
     * @param isFromFirst whether a consumer group without an offset starts at the first message
     *     rather than at the end of the queue
     * @param isOrdered whether a queue delivers further messages only after all earlier ones are
     *     settled
     * @param waitMs the long-polling timeout
     */
    public record Parameters(
            String group,
            String topic,
            String retryTopic,
            int queueId,
            int messagesMax,
            int bytesMax,
            long invisibleMs,
            boolean isFromFirst,
            boolean isOrdered,
            long waitMs) {
        /**
         * Returns a copy that delivers at most the given number of messages, within a new timeout.
         */
        public Parameters limitedTo(int messages, long nextWaitMs) {
            return new Parameters(
                    group,
                    topic,
                    retryTopic,
                    queueId,
                    Math.min(messagesMax, messages),
                    bytesMax,
                    invisibleMs,
                    isFromFirst,
                    isOrdered,
                    nextWaitMs);
        }
    }

    /** The location of a delivered message. */
    public record Location(TopicSettings topic, boolean isRetry, int queueId, long offset) {}

    protected PopCommand(Parameters parameters) {
        this.parameters = parameters;
    }

    public final Parameters parameters() {
        return parameters;
    }

    /**
     * Returns the POP time (delivery time) that the receipts contain. Valid once the command has
     * completed.
     */
    public final long popTimeMs() {
        return popTimeMs;
    }

    /**
     * Returns the number of messages that remain available for later POP requests. Valid once the
     * command has completed.
     */
    public final long remaining() {
        return remaining;
    }

    /**
     * Returns the client's attempt id, or an empty string if there is none. A client sends the same
     * id again to repeat an ordered request whose response was lost.
     */
    protected String attemptId() {
        return "";
    }

    /**
     * Returns the request's {@link io.waystation.wire.WaystationRequestCode#START_FIELD}, if it has
     * one.
     */
    protected OptionalLong start() {
        return OptionalLong.empty();
    }

    /** Reports messages that the group has passed because the filter rejects them. */
    protected void skipped(long messages) {}

    /** Returns the client for which the deliveries are to be renewed, or null. */
    protected @Nullable PopHolder holder() {
        return null;
    }

    /**
     * Returns whether this is a notification request, which receives no messages and completes as
     * soon as any are available.
     */
    protected boolean isNotification() {
        return false;
    }

    /**
     * Returns whether a message from a retry topic is to be delivered. Called on the same thread as
     * {@link #addMessage}.
     */
    protected boolean acceptsRetry(String retryTopic, ByteBuffer message) {
        return true;
    }

    /**
     * Reads those of the topic's messages that the request's filter selects. Called on the same
     * thread as {@link #addMessage}.
     */
    protected QueueRead read(QueueIndex queue, long from, Limits limits, MessageSink sink) {
        return queue.read(from, limits, _ -> true, sink);
    }

    /** Like {@link #read}, for retries and redeliveries, which have passed a filter before. */
    protected QueueRead readAgain(QueueIndex queue, long from, Limits limits, MessageSink sink) {
        return queue.read(from, limits, _ -> true, sink);
    }

    /** Completes the request without messages, because a {@link #read} did not advance. */
    protected void completeBlocked() {
        completeEmpty(false);
    }

    /**
     * Adds a message to the response. Called on the group's executor, or within a task passed to
     * {@link #submitRead}.
     *
     * @param attempts the number of earlier deliveries of the message, in ordered POP
     * @param message valid only until this method returns
     */
    protected abstract void addMessage(Location location, int attempts, ByteBuffer message);

    /**
     * Submits a task to another thread, because the task may block on a disk read.
     *
     * @return false if too many reads are queued, in which case the task will not run
     */
    protected abstract boolean submitRead(Runnable task);

    /**
     * Returns whether there is memory for a response now. Called on the same thread as {@link
     * #addMessage}.
     */
    protected boolean hasResponseMemory() {
        return true;
    }

    /**
     * Runs a task, on any thread, once there is memory for a response again.
     *
     * @return false if the task will not run
     */
    protected boolean whenMemoryAvailable(Runnable task) {
        return false;
    }

    /**
     * Returns whether the request is obsolete, because its client has disconnected or may no longer
     * consume the messages.
     */
    protected abstract boolean isCancelled();

    /**
     * Completes the request without messages.
     *
     * @param isFull true if the limit on open deliveries or on waiting polls was reached; false if
     *     no message arrived in time
     */
    protected abstract void completeEmpty(boolean isFull);

    final void setResult(long timeMs, long remainingMessages) {
        popTimeMs = timeMs;
        remaining = remainingMessages;
    }
}
