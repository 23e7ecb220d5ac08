package io.waystation.broker.group.format;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The hash under which a message key is indexed; part of the disk format. It is the 64-bit FNV-1a
 * hash of the topic, a zero byte and the key, so that equal keys in different topics do not
 * collide.
 */
public final class KeyHash {
    private static final long BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private KeyHash() {}

    /**
     * Returns the partial hash that all keys of a topic share, for use with {@link #of(long,
     * ByteBuffer, int, int)}.
     */
    public static long ofTopic(String topic) {
        long hash = BASIS;
        for (byte b : topic.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xFF)) * PRIME;
        }
        return hash * PRIME;
    }

    /** Returns the hash of the key in the byte range {@code [from, to)} of UTF-8 text. */
    public static long of(long topicHash, ByteBuffer text, int from, int to) {
        long hash = topicHash;
        for (int i = from; i < to; i++) {
            hash = (hash ^ (text.get(i) & 0xFF)) * PRIME;
        }
        return hash;
    }

    public static long of(String topic, String key) {
        ByteBuffer text = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
        return of(ofTopic(topic), text, 0, text.limit());
    }
}
