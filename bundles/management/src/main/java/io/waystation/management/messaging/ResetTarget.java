package io.waystation.management.messaging;

/**
 * The position to which a consumer group's offsets are reset.
 *
 * @param timeMs the time in epoch milliseconds; used only with {@code TIME}
 */
public record ResetTarget(Kind kind, long timeMs) {

    /** The type of a reset position. */
    public enum Kind {
        /** The oldest retained message. */
        START,
        /** The end of the queue, after the newest message. */
        END,
        /** The first message stored at or after a given time. */
        TIME
    }
}
