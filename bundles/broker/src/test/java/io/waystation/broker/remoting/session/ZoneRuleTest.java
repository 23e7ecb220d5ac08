package io.waystation.broker.remoting.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.broker.remoting.session.ZoneRule.Inputs;
import io.waystation.internal.route.ZoneNetworks;

import org.junit.jupiter.api.Test;

import java.util.Set;

final class ZoneRuleTest {
    private static final Set<String> LOCAL = Set.of("Local");
    private static final Set<String> TOPICS = Set.of("Local", "T");

    @Test
    void servesAllZonesWithoutLocalFirstTopic() {
        Inputs situation = new Inputs(LOCAL, "east", ZoneNetworks.NONE);
        assertNull(situation.served(Set.of("east", "west"), Set.of("T")));
        assertNull(
                new Inputs(Set.of(), "east", ZoneNetworks.NONE)
                        .served(Set.of("east", "west"), TOPICS));
    }

    @Test
    void theOwnZoneIsServedWhileItHasMembers() {
        Inputs situation = new Inputs(LOCAL, "west", ZoneNetworks.NONE);
        assertEquals("west", situation.served(Set.of("east", "west"), TOPICS));
        assertEquals("east", situation.served(Set.of("north", "east"), TOPICS));
        assertNull(situation.served(Set.of(), TOPICS));
    }

    @Test
    void allSlavesServeTheSameZone() {
        assertEquals(
                "east",
                new Inputs(LOCAL, "", ZoneNetworks.NONE).served(Set.of("west", "east"), TOPICS));
    }
}
