package io.waystation.broker.remoting.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.broker.group.GroupFixture;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.WireException;

import org.junit.jupiter.api.Test;

import java.util.Map;

final class PriorityAttributeTest {
    private static final Map<String, String> CHANGE = Map.of("+message.type", "PRIORITY");

    /** Release 1.1.0 fails on a message type that it does not know. */
    @Test
    void needsLevelSixAndHasAFixedFormat() {
        var environment = new GroupFixture().environment;
        environment.setFeatureLevel(FeatureLevel.V5);
        assertThrows(
                WireException.class,
                () -> TopicAttributes.bits(null, CHANGE, environment.features()));

        environment.setFeatureLevel(FeatureLevel.V6);

        assertEquals(0x700, TopicAttributes.bits(null, CHANGE, environment.features()));
    }
}
