package io.waystation.broker.remoting.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Map;

final class PriorityAttributeTest {
    private static final Map<String, String> CHANGE = Map.of("+message.type", "PRIORITY");

    @Test
    void hasAFixedFormat() {
        assertEquals(0x700, TopicAttributes.bits(null, CHANGE));
    }
}
