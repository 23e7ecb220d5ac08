package io.waystation.management.lifecycle.resilience;

import io.waystation.management.lifecycle.resilience.ClusterLayout.Health;
import io.waystation.management.lifecycle.resilience.Finding.Kind;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Evaluates whether a cluster layout would survive the loss of any one node or any one zone.
 * Immutable.
 */
public final class ResilienceCheck {
    private final ClusterLayout layout;

    public ResilienceCheck(ClusterLayout layout) {
        this.layout = layout;
    }

    /**
     * Evaluates the layout and returns all findings.
     *
     * @param crowded the nodes that hold too many masters
     * @param alarms the findings for the active alarms
     */
    ResilienceReport report(List<String> crowded, List<Finding> alarms) {
        List<String> zones = List.copyOf(layout.zones().keySet());
        boolean hasZones = zones.size() > 1;
        List<Finding> nodeLoss = nodeLoss();
        List<Finding> zoneLoss = hasZones ? zoneLoss() : List.of();
        List<Finding> all = new ArrayList<>(faults());
        all.addAll(alarms);
        all.addAll(withRemedies(nodeLoss));
        all.addAll(withRemedies(zoneLoss));
        if (!hasZones && layout.nodes().size() > 1) {
            all.add(Kind.SINGLE_ZONE.of("", zones));
        }
        Kind.MASTERS_UNBALANCED.ifAny("", crowded).forEach(all::add);
        for (GroupLayout group : layout.groups()) {
            if (group.degradesCopies() || group.degradesZones()) {
                all.add(Kind.DEGRADES.of(group.name(), List.of()));
            }
            if (group.membersMax() < RepairPlanner.REPLICAS_MIN) {
                all.add(
                        Kind.STRATEGY_LIMIT.of(
                                group.name(), List.of(Integer.toString(group.membersMax()))));
            }
            if (!group.portConflict().isEmpty()) {
                all.add(Kind.VIP_PORT_OVERLAP.of(group.name(), List.of(group.portConflict())));
            }
        }
        all.sort(Comparator.comparing(Finding::severity));
        return new ResilienceReport(
                nodeLoss.isEmpty() && hasNoError(all),
                nodeLoss.isEmpty(),
                hasZones && hasNoError(zoneLoss),
                layout.nodes().size(),
                zones,
                all);
    }

    /**
     * Appends a remedy to each error. If an error is caused by a node or replica that is currently
     * faulty, the remedy is to fix that fault. Otherwise a cluster repair is suggested, provided
     * that it would remove the error.
     */
    private List<Finding> withRemedies(List<Finding> losses) {
        if (hasNoError(losses)) {
            return losses;
        }
        ResilienceCheck healthy = new ResilienceCheck(withoutFaults());
        ResilienceCheck repaired = new ResilienceCheck(RepairPlanner.repair(layout, null));
        List<Finding> result = new ArrayList<>();
        for (Finding loss : losses) {
            if (loss.severity() != Finding.Severity.ERROR) {
                result.add(loss);
            } else if (!healthy.finds(loss)) {
                result.add(loss.withDetail(Remedies.AFTER_FAULTS));
            } else {
                result.add(
                        loss.withDetail(
                                repaired.finds(loss) ? Remedies.BEYOND_REPAIR : Remedies.REPAIR));
            }
        }
        return result;
    }

    private boolean finds(Finding loss) {
        return Stream.concat(nodeLoss().stream(), zoneLoss().stream())
                .anyMatch(each -> each.kind() == loss.kind() && each.group().equals(loss.group()));
    }

    private ClusterLayout withoutFaults() {
        return new ClusterLayout(
                layout.nodes().stream().map(ClusterLayout.Member::asHealthy).toList(),
                layout.voters(),
                layout.groups().stream()
                        .map(group ->
                                new GroupLayout(
                                        group.name(),
                                        group.members(),
                                        group.members(),
                                        group.master(),
                                        group.options(),
                                        group.portConflict(),
                                        group.membersMax()))
                        .toList());
    }

    /**
     * Returns findings for the nodes and replicas that are currently down or out of sync. The list
     * is empty if the cluster is healthy.
     */
    public List<Finding> faults() {
        List<Finding> faults = new ArrayList<>();
        Kind.NODE_UNREACHABLE
                .ifAny("", layout.ids(node -> !node.isReachable()))
                .forEach(faults::add);
        List<String> stopped =
                layout.ids(node ->
                        node.health() == Health.NOT_VOTING && layout.voters().contains(node.id()));
        Kind.VOTER_STOPPED.ifAny("", stopped).forEach(faults::add);
        for (GroupLayout group : layout.groups()) {
            if (group.master().isEmpty()) {
                faults.add(Kind.NO_MASTER.of(group.name(), List.of()));
            }
            Kind.OUT_OF_SYNC
                    .ifAny(group.name(), without(group.members(), group.inSync()))
                    .forEach(faults::add);
        }
        return faults;
    }

    /**
     * Returns whether the controller, routing and all broker groups stay available if the given
     * node is down.
     */
    public boolean isAvailableWithout(String node) {
        Set<String> lost = Set.of(node);
        return !stopsController(lost)
                && !stopsRouting(lost)
                && layout.groups().stream().noneMatch(group -> stopsWrites(group, lost));
    }

    /**
     * Returns the broker groups that are affected if the given node is down. The loss of the
     * controller or of routing affects all groups.
     */
    public List<String> groupsAffectedBy(String node) {
        Set<String> lost = Set.of(node);
        boolean affectsAll = stopsController(lost) || stopsRouting(lost);
        return layout.groups().stream()
                .filter(group -> affectsAll || stopsWrites(group, lost))
                .map(GroupLayout::name)
                .toList();
    }

    private List<Finding> nodeLoss() {
        if (layout.nodes().size() == 1) {
            return List.of(Kind.STANDALONE.of("", List.of()));
        }
        List<Finding> found = new ArrayList<>();
        Kind.NODE_STOPS_CONTROLLER.ifAny("", nodes(this::stopsController)).forEach(found::add);
        Kind.NODE_STOPS_ROUTING.ifAny("", nodes(this::stopsRouting)).forEach(found::add);
        for (GroupLayout group : layout.groups()) {
            Kind.NODE_STOPS_WRITES
                    .ifAny(group.name(), nodes(lost -> stopsWrites(group, lost)))
                    .forEach(found::add);
            Kind.NODE_LOSES_MESSAGES
                    .ifAny(group.name(), nodes(lost -> losesMessages(group, lost)))
                    .forEach(found::add);
        }
        return found;
    }

    private List<Finding> zoneLoss() {
        List<Finding> found = new ArrayList<>();
        Kind.ZONE_STOPS_CONTROLLER.ifAny("", zones(this::stopsController)).forEach(found::add);
        Kind.ZONE_STOPS_ROUTING.ifAny("", zones(this::stopsRouting)).forEach(found::add);
        for (GroupLayout group : layout.groups()) {
            List<String> stopping = zones(lost -> stopsWrites(group, lost));
            List<String> pausing =
                    zones(lost -> stopsWrites(group, lost) && pausesWrites(group, lost));
            Kind.ZONE_STOPS_WRITES
                    .ifAny(group.name(), without(stopping, pausing))
                    .forEach(found::add);
            Kind.ZONE_PAUSES_WRITES.ifAny(group.name(), pausing).forEach(found::add);
            Kind.ZONE_LOSES_MESSAGES
                    .ifAny(group.name(), zones(lost -> losesMessages(group, lost)))
                    .forEach(found::add);
        }
        return found;
    }

    private boolean stopsController(Set<String> lost) {
        List<String> voting =
                layout.ids(
                        node -> node.health() == Health.UP && layout.voters().contains(node.id()));
        return !Collections.disjoint(layout.voters(), lost)
                && without(voting, lost).size() <= layout.voters().size() / 2;
    }

    private boolean stopsRouting(Set<String> lost) {
        List<String> running =
                layout.ids(node -> node.isReachable() && node.roles().contains("nameserver"));
        return !running.isEmpty() && lost.containsAll(running);
    }

    private boolean stopsWrites(GroupLayout group, Set<String> lost) {
        int needed = group.degradesCopies() ? 1 : group.copies();
        return !Collections.disjoint(group.members(), lost)
                && (without(group.inSync(), lost).size() < needed || pausesWrites(group, lost));
    }

    /**
     * Returns whether, after the given nodes are lost, the group still has a master but rejects
     * writes because of {@code belowMinZones}.
     */
    private boolean pausesWrites(GroupLayout group, Set<String> lost) {
        List<String> left = without(group.inSync(), lost);
        boolean hasMaster = left.size() >= (group.isRaft() ? group.copies() : 1);
        return hasMaster
                && group.minZones() > 1
                && !group.degradesZones()
                && layout.zoneCount(left) < group.minZones();
    }

    /**
     * Returns whether losing the given nodes can lose acknowledged messages. This is the case if
     * they are the only in-sync replicas, or if they alone suffice to acknowledge a message.
     */
    private static boolean losesMessages(GroupLayout group, Set<String> lost) {
        long replicas = group.members().stream().filter(lost::contains).count();
        return (!group.inSync().isEmpty() && lost.containsAll(group.inSync()))
                || (group.minZones() == 1 && replicas >= group.copies());
    }

    private List<String> nodes(Predicate<Set<String>> whenLost) {
        return layout.ids(node -> whenLost.test(Set.of(node.id())));
    }

    private List<String> zones(Predicate<Set<String>> whenLost) {
        return layout.zones().entrySet().stream()
                .filter(zone -> whenLost.test(zone.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> without(List<String> all, Collection<String> removed) {
        return all.stream().filter(each -> !removed.contains(each)).toList();
    }

    private static boolean hasNoError(List<Finding> findings) {
        return findings.stream().noneMatch(finding -> finding.severity() == Finding.Severity.ERROR);
    }
}
