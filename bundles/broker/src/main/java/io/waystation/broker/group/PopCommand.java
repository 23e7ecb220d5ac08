package io.waystation.broker.group;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * Asks for messages by POP. The asker subclasses it and is given messages first, and then one of
 * {@link #committed} (they are this consumer's now), {@link #nothing} or {@link #refused}.
 *
 * <p>That they are is in the log before the answer only in ordered POP. Otherwise it follows within
 * milliseconds: where the master dies before, the next one gives them out again, and does not know
 * their receipts.
 */
public abstract class PopCommand implements Completion {
    /** For {@link Wanted#queueId}: any queue of the topic. */
    public static final int ANY_QUEUE = -1;

    private final Wanted wanted;
    private long popTimeMs;
    private long remaining;

    /**
     * What is asked for.
     *
     * @param retryTopic the retry topic of feature level 1, which is read as well as that of level
     *     2
     * @param queueId of the topic, or {@link #ANY_QUEUE}
     * @param messagesMax at least 1
     * @param bytesMax of all messages but the first
     * @param invisibleMs how long others do not see the messages
     * @param isFromFirst where a group begins that was never here: with the first message, or with
     *     those to come
     * @param isOrdered whether a queue is given out only when all before it is settled
     * @param waitMs how long it may wait for messages
     */
    public record Wanted(
            String group,
            String topic,
            String retryTopic,
            int queueId,
            int messagesMax,
            int bytesMax,
            long invisibleMs,
            boolean isFromFirst,
            boolean isOrdered,
            long waitMs) {}

    /** Where a message of the answer is. */
    public record Place(TopicSettings topic, boolean isRetry, int queueId, long offset) {}

    protected PopCommand(Wanted wanted) {
        this.wanted = wanted;
    }

    public final Wanted wanted() {
        return wanted;
    }

    /** Once completed: the time in the receipts. */
    public final long popTimeMs() {
        return popTimeMs;
    }

    /** Once completed: how many more messages there are to be had. */
    public final long remaining() {
        return remaining;
    }

    /**
     * Returns the id with which a client repeats an ordered request whose response was lost, or an
     * empty string.
     */
    protected String attemptId() {
        return "";
    }

    /** Returns whether it takes no messages, and is committed as soon as there are any. */
    protected boolean isNotification() {
        return false;
    }

    /** Returns whether it wants a message of a retry topic; called where {@link #take} runs. */
    protected boolean wantsRetry(String retryTopic, ByteBuffer message) {
        return true;
    }

    /** Which messages of the topic it wants, by the hash of their tags. */
    protected abstract IntPredicate tags();

    /** Whether it wants a message whose tags it does; where {@link #take} runs. */
    protected boolean wants(ByteBuffer message) {
        return true;
    }

    /**
     * Takes a message; on the group's executor or where {@link #read} runs.
     *
     * @param attempts how often it was given out before, in ordered POP
     * @param message valid only until this returns
     */
    protected abstract void take(Place place, int attempts, ByteBuffer message);

    /**
     * Runs what may wait for the disk on another thread.
     *
     * @return false when too much waits: it will not run
     */
    protected abstract boolean read(Runnable task);

    /** Returns whether there is memory for a response now; called where {@link #take} runs. */
    protected boolean hasRoom() {
        return true;
    }

    /**
     * Runs a task, on any thread, when there is room again.
     *
     * @return false if it will not run
     */
    protected boolean whenRoom(Runnable task) {
        return false;
    }

    /** Whether nobody waits for messages any more, or they are for others now. */
    protected abstract boolean isGone();

    /**
     * There was nothing in time.
     *
     * @param isFull whether there is something, but consumers have too much unsettled already, or
     *     too many wait
     */
    protected abstract void nothing(boolean isFull);

    final void given(long timeMs, long left) {
        popTimeMs = timeMs;
        remaining = left;
    }
}
