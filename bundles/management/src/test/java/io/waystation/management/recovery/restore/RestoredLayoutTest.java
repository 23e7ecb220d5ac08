package io.waystation.management.recovery.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.topology.NodeInfo;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Tests how groups, voters and ports are placed on the nodes of a restored cluster. */
final class RestoredLayoutTest {
    private final RestoredLayout layout =
            new RestoredLayout(
                    List.of(
                            node("a", "east", 10_000),
                            node("b", "east", 10_020),
                            node("c", "west", 11_000),
                            node("d", "west", 12_000)));

    @Test
    void keepsWhatFitsAndSpreadsTheRestOverZonesAndNodes() {
        assertEquals(List.of("b", "a"), layout.members(List.of("b", "a")));
        assertEquals(List.of("c", "a"), layout.members(List.of("lost", "a")));
        assertEquals(List.of("d"), layout.members(List.of("lost")));
        assertEquals(4, layout.members(List.of("1", "2", "3", "4", "5")).size());

        assertEquals(List.of("d"), layout.voters(List.of("d")));
        assertEquals(List.of("a", "c", "b"), layout.voters(List.of("1", "2", "3", "4", "5")));
    }

    @Test
    void assignsNoPortTwiceOnOneHost() {
        assertTrue(layout.reserve(0));
        assertFalse(layout.reserve(5), "the transport port");
        assertFalse(layout.reserve(20), "offset 0 of the next node");
        assertEquals(10, layout.reserveAny("g2"));
        assertEquals(40, layout.reserveAny("g3"));
    }

    private static NodeInfo node(String name, String zone, int port) {
        return new NodeInfo(
                new NodeId(name),
                zone,
                List.of("broker"),
                "",
                new NodeInfo.Endpoints("host", "", "", ""),
                Map.of(NodeInfo.BROKER_PORT, port, "transport.port", port + 5));
    }
}
