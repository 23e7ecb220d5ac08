package io.waystation.management.lifecycle.resilience;

import io.waystation.internal.replication.ZonePolicy;
import io.waystation.management.lifecycle.resilience.ClusterLayout.Member;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Computes the most resilient layout that the existing nodes allow. It never removes a replica or
 * changes a strategy. The result is deterministic, and repairing an already repaired layout changes
 * nothing.
 */
final class RepairPlanner {
    static final int REPLICAS_MIN = 3;
    private static final int REPLICAS_MAX = 7;
    private static final int VOTERS = 3;
    private static final int COPIES = 2;

    private final ClusterLayout layout;
    private final @Nullable BelowMinimum belowMinZones;
    private final Map<String, Integer> replicaCounts = new HashMap<>();

    private RepairPlanner(ClusterLayout layout, @Nullable BelowMinimum belowMinZones) {
        this.layout = layout;
        this.belowMinZones = belowMinZones;
        layout.groups().forEach(group -> group.members().forEach(this::countReplica));
    }

    /**
     * Returns the repaired layout, with all replicas in sync.
     *
     * @param belowMinZones the policy for groups in two zones; null keeps their current policy
     */
    static ClusterLayout repair(ClusterLayout layout, @Nullable BelowMinimum belowMinZones) {
        RepairPlanner planner = new RepairPlanner(layout, belowMinZones);
        List<Member> healthy = layout.nodes().stream().map(Member::asHealthy).toList();
        return new ClusterLayout(
                healthy, planner.voters(), layout.groups().stream().map(planner::repair).toList());
    }

    /**
     * Returns whether a group spans exactly two zones and its {@code minZones} is greater than 1.
     * After the loss of a zone, the {@code belowMinZones} option decides whether such a group
     * accepts writes.
     */
    static boolean isInTwoZones(ClusterLayout layout, GroupLayout group) {
        return group.minZones() > 1 && layout.zoneCount(group.members()) == 2;
    }

    private List<String> voters() {
        List<String> current = layout.voters();
        List<Member> candidates = layout.nodes().stream().filter(Member::isEligible).toList();
        if (candidates.size() < VOTERS) {
            return current;
        }
        List<String> chosen = new ArrayList<>();
        while (chosen.size() < VOTERS) {
            chosen.add(
                    next(
                                    candidates,
                                    chosen,
                                    Comparator.comparing(node -> !current.contains(node.id())))
                            .orElseThrow());
        }
        boolean isBetter =
                current.size() < VOTERS || (keepsMajority(chosen) && !keepsMajority(current));
        return isBetter ? chosen.stream().sorted().toList() : current;
    }

    private boolean keepsMajority(List<String> nodes) {
        return layout.survivors(nodes) > nodes.size() / 2;
    }

    private GroupLayout repair(GroupLayout group) {
        // A group cannot gain replicas if it uses the {@code single} strategy, or if it is a Raft
        // group that was created with one replica.
        if (group.uses("single") || (group.isRaft() && group.members().size() == 1)) {
            return group;
        }
        List<String> members = members(group);
        return new GroupLayout(
                group.name(),
                members,
                members,
                group.master(),
                options(group, members),
                group.portConflict(),
                group.membersMax());
    }

    private List<String> members(GroupLayout group) {
        List<Member> brokers =
                layout.nodes().stream()
                        .filter(node -> node.isEligible() && node.roles().contains("broker"))
                        .toList();
        Comparator<Member> byLoad =
                Comparator.comparing(node -> replicaCounts.getOrDefault(node.id(), 0));
        List<String> best = group.members();
        List<String> grown = new ArrayList<>(best);
        Optional<String> next = next(brokers, grown, byLoad);
        while (next.isPresent() && grown.size() < Math.min(REPLICAS_MAX, group.membersMax())) {
            grown.add(next.get());
            if (grown.size() <= REPLICAS_MIN
                    || zoneTolerance(group, grown) > zoneTolerance(group, best)) {
                best = List.copyOf(grown);
            }
            next = next(brokers, grown, byLoad);
        }
        best.stream().skip(group.members().size()).forEach(this::countReplica);
        return best;
    }

    /**
     * Scores how well a replica placement tolerates the worst-case loss of one zone: 0 if the data
     * is lost, 1 if the data survives, 2 if a write quorum also survives.
     */
    private int zoneTolerance(GroupLayout group, List<String> members) {
        int survivors = layout.survivors(members);
        boolean keepsQuorum =
                group.isRaft()
                        ? keepsMajority(members)
                        : survivors >= (group.isSync() ? COPIES : 1);
        return keepsQuorum ? 2 : Math.min(survivors, 1);
    }

    private Map<String, String> options(GroupLayout group, List<String> members) {
        Map<String, String> options = new TreeMap<>(group.options());
        int zones = layout.zoneCount(members);
        int survivors = zones > 1 ? layout.survivors(members) : members.size() - 1;
        if (group.isSync() && (members.size() >= REPLICAS_MIN || zones > 1)) {
            int minInSync = Math.clamp(group.copies(), COPIES, Math.max(COPIES, survivors));
            options.put(GroupLayout.MIN_IN_SYNC, Integer.toString(minInSync));
        }
        if (zones > 1 && (group.isSync() || group.isRaft())) {
            options.put(
                    ZonePolicy.MIN_ZONES,
                    Integer.toString(Math.clamp(group.minZones(), 2, Math.max(2, zones - 1))));
            if (zones == 2 && belowMinZones != null) {
                String choice = belowMinZones.name().toLowerCase(Locale.ROOT);
                options.put(ZonePolicy.BELOW_MIN_ZONES, choice);
                if (group.isSync() && survivors < COPIES) {
                    options.put(GroupLayout.BELOW_MINIMUM, choice);
                }
            }
        }
        return options;
    }

    /**
     * Picks the next node from the candidates that are not yet chosen, preferring the zone with the
     * fewest chosen nodes.
     */
    private Optional<String> next(
            List<Member> candidates, List<String> chosen, Comparator<Member> preference) {
        Comparator<Member> byZone =
                Comparator.comparingInt(node ->
                        layout.ids(other ->
                                        other.zone().equals(node.zone())
                                                && chosen.contains(other.id()))
                                .size());
        return candidates.stream()
                .filter(node -> !chosen.contains(node.id()))
                .min(byZone.thenComparing(preference).thenComparing(Member::id))
                .map(Member::id);
    }

    private void countReplica(String node) {
        replicaCounts.merge(node, 1, Integer::sum);
    }
}
