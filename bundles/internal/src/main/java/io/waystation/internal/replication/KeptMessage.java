package io.waystation.internal.replication;

import io.waystation.spi.Term;

import java.nio.ByteBuffer;

/**
 * A quarantined message: one that was preserved when a log was truncated or a store was replaced.
 *
 * @param term the term in which the message was written
 * @param message the message in RocketMQ's stored format
 * @param dueMs the earliest time at which the message can be republished, in epoch ms, {@link
 *     #NEVER} or {@link #DELETED}. A half message is republished as a half message
 */
public record KeptMessage(Kind kind, Term term, ByteBuffer message, long dueMs) {
    /**
     * The due time of a message that must not be republished: it was rolled back or recalled,
     * duplicates another entry, or exists on the new master.
     */
    public static final long NEVER = Long.MAX_VALUE;

    /** The due time of a message that a purge or retention had deleted from its store. */
    public static final long DELETED = NEVER - 1;

    /**
     * Creates a quarantined message with the default due time: 0 for an ordinary message, and
     * {@link #NEVER} for any other kind.
     */
    public KeptMessage(Kind kind, Term term, ByteBuffer message) {
        this(kind, term, message, kind == Kind.SENT ? 0 : NEVER);
    }

    /** The way in which the message entered the log. */
    public enum Kind {
        /** An ordinary message. */
        SENT,
        /** A scheduled message. */
        DELAYED,
        /** A half message. */
        HALF,
        /** A scheduled or half message that the broker had already delivered to its queue. */
        DELIVERED
    }
}
