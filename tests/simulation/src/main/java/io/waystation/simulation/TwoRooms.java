package io.waystation.simulation;

import io.waystation.controller.Configuration;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.ZonePolicy;

import java.util.Map;
import java.util.TreeMap;

/**
 * The zones of a simulated cluster: two replicas and a voter in the east, one replica and a voter
 * in the west. The other voters are witnesses. The east alone satisfies {@code minInSync}.
 */
final class TwoRooms {
    private static final Map<String, String> ZONES =
            Map.of(
                    "node-1", "east", "node-2", "east", "voter-1", "east", "node-3", "west",
                    "voter-2", "west");

    private TwoRooms() {}

    static String zone(NodeId node) {
        return ZONES.getOrDefault(node.value(), "witness");
    }

    /** Returns the first revision of the document: the zones, and {@code minZones=2}. */
    static ReplaceConfiguration configuration() {
        Map<String, String> values = new TreeMap<>();
        ZONES.forEach(
                (node, zone) ->
                        values.put(
                                Configuration.key(Life.GROUP, ZonePolicy.ZONE_PREFIX + node),
                                zone));
        values.put(Configuration.key(Life.GROUP, ZonePolicy.MIN_ZONES), "2");
        return new ReplaceConfiguration(-1, "installer", 0, 0, Revision.NONE, values);
    }

    /** Returns the number of zones that the options which a node has received promise. */
    static int promisedBy(ClusterNode node) {
        return Integer.parseInt(node.toldOptions().getOrDefault(ZonePolicy.MIN_ZONES, "1"));
    }
}
