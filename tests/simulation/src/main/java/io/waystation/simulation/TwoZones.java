package io.waystation.simulation;

import io.waystation.controller.Configuration;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.spi.NodeId;

import java.util.Map;
import java.util.TreeMap;

/**
 * The zone layout of a simulated cluster. The east zone has two replicas and a voter, and the west
 * zone has one replica and a voter. Any other voters are in a third zone named "witness". The east
 * zone alone satisfies {@code minInSync}.
 */
final class TwoZones {
    private static final Map<String, String> ZONES =
            Map.of(
                    "node-1", "east", "node-2", "east", "voter-1", "east", "node-3", "west",
                    "voter-2", "west");

    private TwoZones() {}

    static String zone(NodeId node) {
        return ZONES.getOrDefault(node.value(), "witness");
    }

    /**
     * Returns the command that installs the initial cluster configuration, which assigns the nodes
     * to zones and sets {@code minZones=2}.
     */
    static ReplaceConfiguration configuration() {
        Map<String, String> values = new TreeMap<>();
        ZONES.forEach((node, zone) ->
                values.put(
                        Configuration.key(Incarnation.GROUP, ZonePolicy.ZONE_PREFIX + node), zone));
        values.put(Configuration.key(Incarnation.GROUP, ZonePolicy.MIN_ZONES), "2");
        return new ReplaceConfiguration(-1, "installer", 0, 0, Revision.NONE, values);
    }

    /** Returns the value of {@code minZones} in the options that a node last received. */
    static int zonesRequiredBy(ClusterNode node) {
        return Integer.parseInt(node.appliedOptions().getOrDefault(ZonePolicy.MIN_ZONES, "1"));
    }
}
