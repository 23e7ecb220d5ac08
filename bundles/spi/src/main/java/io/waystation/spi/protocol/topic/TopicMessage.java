package io.waystation.spi.protocol.topic;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * A message as its producer created it. An absent text is empty. Texts must not contain the
 * characters U+0001 and U+0002. The body and the collections must not be changed afterwards.
 *
 * @param id the producer's unique id, which a retry keeps. A send requires one, without spaces
 * @param body the bytes between the buffer's position and limit
 * @param keys the keys by which operators find the message; a space separates two keys
 * @param messageGroup messages with the same non-empty value go to the same queue
 * @param deliverAtMs the delivery time in epoch milliseconds, or 0 for immediate delivery
 * @param bornAtMs the creation time in epoch milliseconds
 * @param traceContext the W3C trace context
 * @param properties the application's properties. Names that RocketMQ reserves are refused on a
 *     send and omitted on delivery
 */
public record TopicMessage(
        String topic,
        String id,
        ByteBuffer body,
        Compression compression,
        String tag,
        List<String> keys,
        String messageGroup,
        long deliverAtMs,
        long bornAtMs,
        String traceContext,
        Map<String, String> properties) {
    /** The property that gives a message its {@link #priority}, as a decimal number. */
    public static final String PRIORITY = "_SYS_MSG_PRIORITY_";

    /** Returns the priority in a priority topic, from 0 up; -1 if the message has no valid one. */
    public int priority() {
        try {
            return Math.max(-1, Integer.parseInt(properties.getOrDefault(PRIORITY, "-1")));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /**
     * How the body is compressed, in the formats of RocketMQ's remoting clients. Brokers store it
     * as it is.
     */
    public enum Compression {
        NONE,
        ZLIB,
        LZ4,
        ZSTD
    }
}
