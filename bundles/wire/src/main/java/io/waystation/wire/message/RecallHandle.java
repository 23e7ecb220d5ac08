package io.waystation.wire.message;

import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The handle with which a client recalls a scheduled message. Version 1 is the URL-safe Base64
 * encoding of five space-separated fields. Waystation can add a sixth, which other brokers ignore.
 * Immutable.
 */
public final class RecallHandle {
    private static final String VERSION = "v1";
    private static final int WORDS = 5;
    private static final String RELATIVE = "relative";

    private final String topic;
    private final String brokerName;
    private final long deliverAtMs;
    private final String uniqueKey;
    private final boolean isRelative;

    /**
     * Creates a handle.
     *
     * @param brokerName the broker group that has the message
     * @param deliverAtMs the delivery time, in epoch ms
     * @param uniqueKey the producer-assigned message id
     */
    public RecallHandle(String topic, String brokerName, long deliverAtMs, String uniqueKey) {
        this(topic, brokerName, deliverAtMs, uniqueKey, false);
    }

    /** Creates a handle that may be {@linkplain #isRelative relative}. */
    public RecallHandle(
            String topic,
            String brokerName,
            long deliverAtMs,
            String uniqueKey,
            boolean isRelative) {
        this.isRelative = isRelative;
        this.topic = topic;
        this.brokerName = brokerName;
        this.deliverAtMs = deliverAtMs;
        this.uniqueKey = uniqueKey;
    }

    /**
     * Parses a handle.
     *
     * @throws WireException (MESSAGE_ILLEGAL) if the text is not a valid handle
     */
    public static RecallHandle decode(String handle) {
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(handle);
            String[] words = new String(bytes, StandardCharsets.UTF_8).split(" ", -1);
            if (words.length >= WORDS && words[0].equals(VERSION)) {
                return new RecallHandle(
                        words[1],
                        words[2],
                        Long.parseLong(words[3]),
                        words[4],
                        words.length > WORDS && words[WORDS].equals(RELATIVE));
            }
        } catch (IllegalArgumentException e) {
            // Fall through to the common error for malformed handles.
        }
        throw new WireException(ResponseCode.MESSAGE_ILLEGAL, "this is not a recall handle");
    }

    /** Encodes the handle in its wire format. */
    public String encode() {
        String text =
                String.join(" ", VERSION, topic, brokerName, Long.toString(deliverAtMs), uniqueKey)
                        + (isRelative ? " " + RELATIVE : "");
        return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the handle of the copies that a retry may have left in another broker group. */
    public RecallHandle in(String otherBrokerName) {
        return new RecallHandle(topic, otherBrokerName, deliverAtMs, uniqueKey, isRelative);
    }

    /**
     * Returns whether each attempt of the send has had its own delivery time, and no other send has
     * its id.
     */
    public boolean isRelative() {
        return isRelative;
    }

    public String topic() {
        return topic;
    }

    public String brokerName() {
        return brokerName;
    }

    public long deliverAtMs() {
        return deliverAtMs;
    }

    public String uniqueKey() {
        return uniqueKey;
    }
}
