package io.waystation.broker.remoting;

import io.waystation.broker.group.KeyHash;
import io.waystation.broker.group.MessageDraft;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

/** Makes messages anew out of those that a consumer could not deal with. */
public final class RetryDraft {
    private RetryDraft() {}

    /**
     * The same message for another topic.
     *
     * @param stored in memory that stays
     * @param properties what {@link #properties} gave, with changes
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

    /** Its properties, and where it comes from first of all. */
    public static PropertiesWriter properties(StoredMessage stored, boolean isDead) {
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
        if (isDead) {
            writer.put(PropertyName.DLQ_ORIGIN_TOPIC, topic)
                    .put(PropertyName.DLQ_ORIGIN_MESSAGE_ID, id);
        }
        return writer;
    }

    /** A producer can set these properties to values that cannot be written again. */
    private static String orElse(@Nullable String value, String fallback) {
        return value == null || value.indexOf(1) >= 0 ? fallback : value;
    }
}
