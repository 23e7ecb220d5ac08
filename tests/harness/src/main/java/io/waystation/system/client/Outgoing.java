package io.waystation.system.client;

import java.util.Map;

/**
 * A message to send. Empty tags or keys are omitted.
 *
 * @param delayLevel the delay level, or 0 for no delay
 * @param deliverAtMs the delivery time in epoch milliseconds, or 0 for immediate delivery; requires
 *     client 5.5.0
 */
public record Outgoing(
        String topic,
        String tags,
        String keys,
        String body,
        Map<String, String> properties,
        int delayLevel,
        long deliverAtMs) {

    public static Outgoing of(String topic, String body) {
        return new Outgoing(topic, "", "", body, Map.of(), 0, 0);
    }

    public Outgoing tagged(String newTags) {
        return new Outgoing(topic, newTags, keys, body, properties, delayLevel, deliverAtMs);
    }

    public Outgoing keyed(String newKeys) {
        return new Outgoing(topic, tags, newKeys, body, properties, delayLevel, deliverAtMs);
    }

    public Outgoing with(Map<String, String> newProperties) {
        return new Outgoing(topic, tags, keys, body, newProperties, delayLevel, deliverAtMs);
    }

    public Outgoing delayed(int newDelayLevel) {
        return new Outgoing(topic, tags, keys, body, properties, newDelayLevel, deliverAtMs);
    }

    public Outgoing deliveredAt(long newDeliverAtMs) {
        return new Outgoing(topic, tags, keys, body, properties, delayLevel, newDeliverAtMs);
    }
}
