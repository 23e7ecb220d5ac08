package io.waystation.internal.replication;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The policy for how many zones must store a record before it is acknowledged. Immutable.
 *
 * @param minZones the required number of zones, at least 1; a value of 1 disables the check
 * @param belowMinZones the master's behavior while fewer zones have an in-sync replica
 * @param zones the zone of each node; a node without an entry does not count towards any zone
 */
public record ZonePolicy(int minZones, BelowMinimum belowMinZones, Map<NodeId, String> zones) {
    /** Name of the group option for {@link #minZones}. */
    public static final String MIN_ZONES = "minZones";

    /** Name of the group option for {@link #belowMinZones}. */
    public static final String BELOW_MIN_ZONES = "belowMinZones";

    /**
     * The prefix of the group options {@code zone.NODE}, each of which gives the zone of one node.
     * The controller derives them from the cluster topology.
     */
    public static final String ZONE_PREFIX = "zone.";

    /** Kind of the alarm that a master raises while too few zones are in sync. */
    public static final String ALARM = "BELOW_MIN_ZONES";

    public ZonePolicy {
        Check.input(minZones >= 1, "minZones must be at least 1, but is %s", minZones);
        zones = Map.copyOf(zones);
    }

    /** Reads the policy from a group's options, which the controller has validated. */
    public static ZonePolicy of(Map<String, String> options) {
        Map<NodeId, String> zones = new HashMap<>();
        options.forEach((name, zone) -> {
            if (name.startsWith(ZONE_PREFIX)) {
                zones.put(new NodeId(name.substring(ZONE_PREFIX.length())), zone);
            }
        });
        return new ZonePolicy(
                Integer.parseInt(options.getOrDefault(MIN_ZONES, "1")),
                "degrade".equals(options.get(BELOW_MIN_ZONES))
                        ? BelowMinimum.DEGRADE
                        : BelowMinimum.REFUSE,
                zones);
    }

    /** Returns this policy as group options, in the form that {@link #of} parses. */
    public Map<String, String> asMap() {
        Map<String, String> options = new TreeMap<>();
        options.put(MIN_ZONES, Integer.toString(minZones));
        options.put(BELOW_MIN_ZONES, belowMinZones.name().toLowerCase(Locale.ROOT));
        zones.forEach((node, zone) -> options.put(ZONE_PREFIX + node, zone));
        return options;
    }

    /** Returns the zones of the given nodes, sorted. */
    public Set<String> zonesOf(Collection<NodeId> nodes) {
        return nodes.stream()
                .map(zones::get)
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether the given replicas span at least {@link #minZones} zones. */
    public boolean isMetBy(Collection<NodeId> replicas) {
        return minZones == 1 || zonesOf(replicas).size() >= minZones;
    }

    /** Returns whether writes are refused while only these replicas are in sync. */
    public boolean refuses(Collection<NodeId> inSync) {
        return belowMinZones == BelowMinimum.REFUSE && !isMetBy(inSync);
    }

    /**
     * Returns the error message for a write that is refused because too few zones have an in-sync
     * replica.
     */
    public String refusal() {
        return "fewer than " + minZones + " zones have an in-sync replica (minZones)";
    }

    /** Returns the alarm that a master raises while too few zones have an in-sync replica. */
    public ReplicaAlarm alarm() {
        String effect =
                belowMinZones == BelowMinimum.REFUSE
                        ? "Writes are refused. Restore the missing zone, or set"
                                + " belowMinZones=degrade."
                        : "New messages are not protected against the loss of a zone.";
        return new ReplicaAlarm(
                ALARM,
                "",
                minZones,
                "Fewer than " + minZones + " zones have an in-sync replica. " + effect);
    }
}
