package io.waystation.broker.jms.store;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.message.Deduplication;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Objects;

/** The first 128 bits of a deduplication key's SHA-256. */
public record KeyDigest(long high, long low) {
    /** Returns null if the message has no key. */
    public static @Nullable KeyDigest of(JmsFields envelope) {
        String key = keyOf(envelope);
        if (key.isEmpty()) {
            return null;
        }
        try {
            ByteBuffer hash =
                    ByteBuffer.wrap(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(key.getBytes(StandardCharsets.UTF_8)));
            return new KeyDigest(hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    /** Returns a message's key, or an empty string. */
    public static String keyOf(JmsFields envelope) {
        return Objects.requireNonNullElse(
                Deduplication.keyOf(envelope.get(JmsField.PROPERTIES, Map.of())), "");
    }
}
