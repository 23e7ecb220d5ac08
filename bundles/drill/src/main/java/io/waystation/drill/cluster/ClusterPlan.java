package io.waystation.drill.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The layout of a local cluster. Nodes are named n1, n2, … and groups g1, g2, …. Preferred masters
 * are assigned round-robin: n1 for g1, n2 for g2, and so on.
 *
 * @param nodes the number of nodes, 1 to 9
 * @param groups the number of broker groups, 1 to 64
 * @param strategy the replication strategy; with {@code single}, each group has one replica
 * @param settings additional settings for every node
 * @param sites the site layout; with two sites, each has {@code nodes} nodes and all groups
 */
public record ClusterPlan(
        int nodes, int groups, String strategy, Map<String, String> settings, SiteLayout sites) {

    /** The name of the replication strategy under which each group has only one replica. */
    public static final String SINGLE = "single";

    /**
     * The key of the setting that lists the availability zones. The zones are assigned to the nodes
     * round-robin.
     */
    public static final String ZONES = "node.zone";

    /**
     * The name of the tie-breaker zone. Its nodes vote in controller elections but host no
     * replicas.
     */
    private static final String WITNESS_ZONE = "witness";

    private static final int REPLICAS_IN_TWO_ZONES = 4;
    private static final int NODES_MAX = 9;
    private static final int GROUPS_MAX = 64;
    private static final int REPLICAS_MAX = 3;

    /**
     * Validates the plan.
     *
     * @throws IllegalArgumentException if a count is out of range or does not suit the strategy
     */
    public ClusterPlan {
        if (nodes < 1 || nodes > NODES_MAX) {
            throw new IllegalArgumentException("nodes must be 1 to " + NODES_MAX + ": " + nodes);
        }
        if (groups < 1 || groups > GROUPS_MAX) {
            throw new IllegalArgumentException("groups must be 1 to " + GROUPS_MAX + ": " + groups);
        }
        if (strategy.equals(SINGLE) && groups != nodes) {
            throw new IllegalArgumentException(
                    "with strategy single each node has one group: groups must be " + nodes);
        }
        settings = Map.copyOf(settings);
    }

    /** Creates the plan of a cluster at one site. */
    public ClusterPlan(int nodes, int groups, String strategy, Map<String, String> settings) {
        this(nodes, groups, strategy, settings, SiteLayout.ONE);
    }

    ClusterPlan withNodes(int nodeCount) {
        return new ClusterPlan(nodeCount, groups, strategy, settings);
    }

    /**
     * A broker group and the nodes that host its replicas. The preferred master is listed first.
     */
    public record Group(String name, List<String> nodes) {}

    static String node(int index) {
        return "n" + (index + 1);
    }

    /** Returns a node's zone; empty if the plan has no zones. */
    public String zone(String node) {
        String[] zones = settings.getOrDefault(ZONES, "").split(",", -1);
        int number = node.equals(SiteLayout.WITNESS_NODE) ? 1 : Integer.parseInt(node.substring(1));
        return zones[(number - 1) % zones.length];
    }

    /** Returns all nodes in the zone of a node. */
    public List<String> nodesInZoneOf(String node) {
        return nodeNames().stream().filter(other -> zone(other).equals(zone(node))).toList();
    }

    boolean isVoteOnly(String node) {
        return !strategy.equals(SINGLE) && zone(node).equals(WITNESS_ZONE);
    }

    /** Returns the names of all nodes, in the order in which they are assigned ports. */
    public List<String> nodeNames() {
        List<String> names = new ArrayList<>();
        sites.names()
                .forEach(site ->
                        IntStream.rangeClosed(1, nodes)
                                .forEach(number -> names.add(site + number)));
        if (sites == SiteLayout.TWO_AND_WITNESS) {
            names.add(SiteLayout.WITNESS_NODE);
        }
        return List.copyOf(names);
    }

    /** Returns the groups and their replicas, in the order in which they are assigned ports. */
    public List<Group> placement() {
        return placement(sites.names().getFirst());
    }

    List<Group> placement(String site) {
        List<String> brokers =
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(number -> site + number)
                        .filter(node -> !isVoteOnly(node))
                        .toList();
        int replicasMax = brokers.size() < nodes ? REPLICAS_IN_TWO_ZONES : REPLICAS_MAX;
        int replicas = strategy.equals(SINGLE) ? 1 : Math.min(brokers.size(), replicasMax);
        return IntStream.range(0, groups)
                .mapToObj(group ->
                        new Group(
                                "g" + (group + 1),
                                IntStream.range(group, group + replicas)
                                        .mapToObj(i -> brokers.get(i % brokers.size()))
                                        .toList()))
                .toList();
    }

    /** Returns the groups that the settings link synchronously to a second site. */
    public Set<String> synchronousGroups() {
        if (sites == SiteLayout.ONE) {
            return Set.of();
        }
        return placement().stream()
                .map(Group::name)
                .filter(group -> valueFor(group, "dr.mode", "dr.groupModes").equals("sync"))
                .collect(Collectors.toSet());
    }

    /** Returns whether any group refuses writes while its mirror site is lost. */
    public boolean refusesWithoutMirror() {
        return synchronousGroups().stream()
                .map(group -> valueFor(group, "dr.mirrorLoss", "dr.groupMirrorLoss"))
                .anyMatch("refuse"::equals);
    }

    /** Returns a group's entry in a list of {@code group@value} overrides, or the general value. */
    private String valueFor(String group, String key, String overridesKey) {
        return Arrays.stream(settings.getOrDefault(overridesKey, "").split(",", -1))
                .map(String::strip)
                .filter(entry -> entry.startsWith(group + "@"))
                .map(entry -> entry.substring(group.length() + 1))
                .findFirst()
                .orElse(settings.getOrDefault(key, "").strip());
    }

    /** Returns the settings sorted by key, so that they are written in a fixed order. */
    Map<String, String> sortedSettings() {
        return new TreeMap<>(settings);
    }
}
