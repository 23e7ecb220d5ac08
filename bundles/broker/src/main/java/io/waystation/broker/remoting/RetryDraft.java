package io.waystation.broker.remoting;

import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.message.DeadLetterCause;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** Builds the retry or dead-letter copy of a message that a consumer failed to process. */
public final class RetryDraft {
    private RetryDraft() {}

    /** Returns the message at an offset in a buffer of its own, or null. May read from disk. */
    public static @Nullable StoredMessage read(QueueIndex queue, long offset) {
        StoredMessage[] found = new StoredMessage[1];
        queue.read(
                offset,
                new QueueIndex.Limits(1, 1, 1),
                _ -> true,
                (at, message) -> {
                    if (at == offset) {
                        ByteBuffer copy = ByteBuffer.allocate(message.remaining());
                        found[0] =
                                new StoredMessage().wrap(copy.put(message.duplicate()).flip(), 0);
                    }
                    return true;
                });
        return found[0];
    }

    /**
     * Returns a copy of a message for another topic.
     *
     * @param stored the original message, whose buffer must stay valid because the draft refers to
     *     it
     * @param properties the result of {@link #properties}, possibly modified
     */
    public static MessageDraft of(
            StoredMessage stored, String topic, PropertiesWriter properties, int reconsumeTimes) {
        var block = PropertyLimit.fit(properties.toBuffer());
        PropertyScan scan = new PropertyScan().scan(block);
        long[] keys = scan.keyHashes(KeyHash.ofTopic(topic));
        return new MessageDraft(stored.body(), block)
                .checked(stored.bodyCrc())
                .flagged(stored.flag(), stored.sysFlag())
                .born(stored.bornTimestamp(), BrokerContext.hostBytes(stored.bornHost()))
                .reconsumed(reconsumeTimes)
                .tagged(scan.tagsHash())
                .keyed(keys, scan.keyCount())
                .withCluster(scan.hasCluster());
    }

    /**
     * Returns the properties for the retry or dead-letter copy of a message. The delay level is
     * removed, and the topic and id of the original message are added.
     *
     * @param cause null for a retry
     */
    public static PropertiesWriter properties(
            StoredMessage stored, @Nullable DeadLetterCause cause) {
        var before = stored.propertiesBytes();
        String originTopic = MessageProperties.get(before, PropertyName.RETRY_TOPIC);
        String originId = MessageProperties.get(before, PropertyName.ORIGIN_MESSAGE_ID);
        String topic = orElse(originTopic, stored.topic());
        String id = orElse(originId, stored.offsetMessageId());
        PropertiesWriter writer =
                new PropertiesWriter()
                        .load(before)
                        .remove(PropertyName.DELAY)
                        .put(PropertyName.RETRY_TOPIC, topic)
                        .put(PropertyName.ORIGIN_MESSAGE_ID, id);
        if (cause != null) {
            writer.put(PropertyName.DLQ_CAUSE, cause.name())
                    .put(PropertyName.DLQ_ORIGIN_TOPIC, topic)
                    .put(PropertyName.DLQ_ORIGIN_MESSAGE_ID, id);
        }
        return writer;
    }

    /**
     * Returns a property value, or the fallback if the value is absent or contains the character
     * that separates property names from values. A producer can send such a value, but the broker
     * cannot encode it again.
     */
    private static String orElse(@Nullable String value, String fallback) {
        return value == null || value.indexOf(1) >= 0 ? fallback : value;
    }
}
