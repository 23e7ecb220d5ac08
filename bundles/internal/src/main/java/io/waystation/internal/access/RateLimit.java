package io.waystation.internal.access;

import io.waystation.spi.Check;

/**
 * A limit on the rate at which clients send or consume messages. Each broker group enforces it
 * separately. Immutable.
 *
 * @param name the access key of a client user or {@link #ANY} for {@link Kind#SEND}; a consumer
 *     group for {@link Kind#CONSUME}
 * @param topic a topic, or {@link #ANY} for all topics together
 * @param messagesPerSecond at least 1
 */
public record RateLimit(Kind kind, String name, String topic, int messagesPerSecond) {
    /** The name or topic that matches all that have no more specific limit. */
    public static final String ANY = "*";

    /** The activity that is limited. */
    public enum Kind {
        SEND,
        CONSUME
    }

    public RateLimit {
        Check.input(messagesPerSecond > 0, "A rate limit must be positive: %s", messagesPerSecond);
    }

    /** Returns the key under which brokers report a limit. It does not depend on the rate. */
    public static String key(Kind kind, String name, String topic) {
        return kind + "," + name + "," + topic;
    }
}
