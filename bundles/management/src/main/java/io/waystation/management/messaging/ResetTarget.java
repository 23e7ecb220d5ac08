package io.waystation.management.messaging;

/**
 * Where a group is to go on.
 *
 * @param timeMs for {@code TIME}, epoch milliseconds
 */
public record ResetTarget(Kind kind, long timeMs) {

    /** The ways to say it. */
    public enum Kind {
        /** At the oldest message. */
        START,
        /** Behind the newest. */
        END,
        /** At the first message stored at or after a time. */
        TIME
    }
}
