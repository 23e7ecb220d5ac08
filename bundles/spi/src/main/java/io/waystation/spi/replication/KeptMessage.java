package io.waystation.spi.replication;

import io.waystation.spi.Term;

import java.nio.ByteBuffer;

/**
 * A quarantined message.
 *
 * @param term the term in which it was written
 * @param message in RocketMQ's stored format
 * @param dueMs from when it can be republished (a half message as a half message), in epoch ms, or
 *     {@link #NEVER}
 */
public record KeptMessage(Kind kind, Term term, ByteBuffer message, long dueMs) {
    /** It was rolled back or recalled, repeats another entry, or is known to the new master. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Creates a message that can be republished only if it is an ordinary one. */
    public KeptMessage(Kind kind, Term term, ByteBuffer message) {
        this(kind, term, message, kind == Kind.SENT ? 0 : NEVER);
    }

    /** How it came into the log. */
    public enum Kind {
        /** An ordinary message. */
        SENT,
        /** A scheduled message. */
        DELAYED,
        /** A half message. */
        HALF,
        /** A scheduled or half message that the broker had enqueued. */
        DELIVERED
    }
}
