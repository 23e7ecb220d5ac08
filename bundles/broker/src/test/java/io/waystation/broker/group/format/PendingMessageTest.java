package io.waystation.broker.group.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.wire.message.MessageProperties;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class PendingMessageTest {
    @Test
    void discardedHalfMessageKeepsItsLastPropertyWithOrWithoutASeparator() {
        for (String properties : List.of("CLUSTER\u0001c\u0002", "CLUSTER\u0001c")) {
            MessageDraft half = new MessageDraft(UTF_8.encode("body"), UTF_8.encode(properties));

            MessageDraft discarded =
                    new PendingMessage.Content("T", 3, 0, 0, half).toDiscardedDraft();

            assertEquals(
                    Map.of("CLUSTER", "c", "REAL_TOPIC", "T", "REAL_QID", "3"),
                    MessageProperties.toMap(discarded.properties()));
        }
    }
}
