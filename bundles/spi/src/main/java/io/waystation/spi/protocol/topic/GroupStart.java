package io.waystation.spi.protocol.topic;

/** Where a consumer group starts in a topic that it has never read. */
public sealed interface GroupStart {
    /** The end of each queue, unless the queue is young. */
    record Usual() implements GroupStart {}

    /**
     * Like {@link Usual}, but no later than the creation of a group that an operator created. It is
     * the default of every protocol.
     */
    record Creation() implements GroupStart {}

    /**
     * The first message that was stored at or after a time.
     *
     * @param timeMs in epoch milliseconds; 0 for the first message, and the maximum for the end
     */
    record At(long timeMs) implements GroupStart {}
}
