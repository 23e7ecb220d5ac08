package io.waystation.broker.remoting.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.broker.remoting.session.ZoneRule.Situation;
import io.waystation.spi.route.ZoneNetworks;

import org.junit.jupiter.api.Test;

import java.util.Set;

final class ZoneRuleTest {
    private static final Set<String> LOCAL = Set.of("Local");
    private static final Set<String> TOPICS = Set.of("Local", "T");

    @Test
    void everybodyIsServedWhereNoTopicOfTheGroupIsLocalFirst() {
        Situation situation = new Situation(LOCAL, "east", ZoneNetworks.NONE);
        assertNull(situation.served(Set.of("east", "west"), Set.of("T")));
        assertNull(
                new Situation(Set.of(), "east", ZoneNetworks.NONE)
                        .served(Set.of("east", "west"), TOPICS));
    }

    @Test
    void theOwnZoneIsServedWhileItHasMembers() {
        Situation situation = new Situation(LOCAL, "west", ZoneNetworks.NONE);
        assertEquals("west", situation.served(Set.of("east", "west"), TOPICS));
        assertEquals("east", situation.served(Set.of("north", "east"), TOPICS));
        assertNull(situation.served(Set.of(), TOPICS));
    }

    @Test
    void everySlaveServesTheSame() {
        assertEquals(
                "east",
                new Situation(LOCAL, "", ZoneNetworks.NONE).served(Set.of("west", "east"), TOPICS));
    }
}
