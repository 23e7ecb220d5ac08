package io.waystation.controller.protocol;

import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.protocol.Message.DesiredStateRequest;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the reports that the controller leader receives from the replicas of groups that elect
 * their own master, as under raft. Not thread-safe.
 */
final class SelfElectedGroups {
    private static final long REPORT_TIMEOUT_NS = 3_000_000_000L;

    private final Map<GroupName, List<NodeId>> members = new HashMap<>();
    private final Map<GroupName, Map<NodeId, Report>> reports = new HashMap<>();

    private record Report(DesiredStateRequest request, long timeNs) {}

    void onReport(NodeId from, DesiredStateRequest request, long nowNs) {
        reports.computeIfAbsent(request.group(), key -> new TreeMap<>())
                .put(from, new Report(request, nowNs));
        if (!request.members().isEmpty()) {
            members.put(request.group(), request.members());
        }
    }

    /** Discards all reports for a group. */
    void clear(GroupName group) {
        members.remove(group);
        reports.remove(group);
    }

    /** Returns whether any replica of a group has reported that the group elects its own master. */
    boolean isKnown(GroupName group) {
        return reports.containsKey(group);
    }

    /** Returns whether a node's replica has reported recently. */
    boolean isReachable(GroupName group, NodeId node, long nowNs) {
        Report last = reports.getOrDefault(group, Map.of()).get(node);
        return last != null && nowNs - last.timeNs <= REPORT_TIMEOUT_NS;
    }

    /** Returns the replicas of a group that have reported recently. */
    List<ReplicaView> replicas(GroupName group, long nowNs) {
        Map<NodeId, Report> recent = new TreeMap<>(reports.getOrDefault(group, Map.of()));
        recent.keySet().removeIf(node -> !isReachable(group, node, nowNs));
        // Only a master reports the group's members, so a non-empty list shows that the group has a
        // master.
        boolean hasMaster =
                recent.values().stream().anyMatch(each -> !each.request.members().isEmpty());
        List<ReplicaView> views = new ArrayList<>();
        recent.forEach((node, last) ->
                views.add(
                        new ReplicaView(
                                group,
                                node,
                                0,
                                last.request.effectiveOptions(),
                                hasMaster ? LogEnd.EMPTY : last.request.end())));
        return views;
    }

    /**
     * Returns the members that the group's master last reported, or an empty list before its first
     * report.
     *
     * @param desired the desired members, which come first in the result, in this order
     */
    List<NodeId> members(GroupName group, List<NodeId> desired) {
        List<NodeId> reported = members.getOrDefault(group, List.of());
        List<NodeId> ordered = new ArrayList<>(desired);
        ordered.retainAll(reported);
        reported.stream().filter(node -> !ordered.contains(node)).sorted().forEach(ordered::add);
        return ordered;
    }
}
