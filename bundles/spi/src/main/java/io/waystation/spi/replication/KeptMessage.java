package io.waystation.spi.replication;

import io.waystation.spi.Term;

import java.nio.ByteBuffer;

/**
 * A quarantined message.
 *
 * @param term the term in which it was written
 * @param message in RocketMQ's stored format
 */
public record KeptMessage(Kind kind, Term term, ByteBuffer message) {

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
