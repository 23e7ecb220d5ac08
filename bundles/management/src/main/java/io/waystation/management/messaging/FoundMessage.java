package io.waystation.management.messaging;

import io.waystation.client.ReceivedMessage;

import java.util.List;
import java.util.Map;

/**
 * A message that is stored.
 *
 * @param brokerGroup that has it; empty where only its place was asked for
 * @param id what its sender gave it
 * @param brokerId where the broker has it
 * @param tag empty: none
 * @param body as text where it is UTF-8, else as hexadecimal
 * @param isText whether the body is text
 */
public record FoundMessage(
        String topic,
        String brokerGroup,
        int queue,
        long offset,
        String id,
        String brokerId,
        String tag,
        List<String> keys,
        long bornAtMs,
        long storedAtMs,
        String body,
        boolean isText,
        Map<String, String> properties) {

    static FoundMessage of(ReceivedMessage message) {
        String tag = message.tag();
        BodyText body = BodyText.of(message.body());
        return new FoundMessage(
                message.topic(),
                message.queue().brokerName(),
                message.queue().queueId(),
                message.offset(),
                message.id(),
                message.brokerMessageId(),
                tag == null ? "" : tag,
                message.keys(),
                message.bornAtMs(),
                message.storedAtMs(),
                body.text(),
                body.isText(),
                message.properties());
    }
}
