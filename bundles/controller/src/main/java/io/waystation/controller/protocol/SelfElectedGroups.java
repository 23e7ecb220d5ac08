package io.waystation.controller.protocol;

import io.waystation.controller.ReplicaView;
import io.waystation.controller.protocol.Message.SelfElected;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Groups whose strategy elects by itself, as their replicas tell the voter that leads. */
final class SelfElectedGroups {
    private static final long SILENCE_NS_MAX = 3_000_000_000L;

    private final Map<GroupName, List<NodeId>> members = new HashMap<>();
    private final Map<GroupName, Map<NodeId, Heard>> heard = new HashMap<>();

    private record Heard(SelfElected said, long timeNs) {}

    void hear(NodeId from, SelfElected said, long nowNs) {
        heard.computeIfAbsent(said.group(), key -> new TreeMap<>())
                .put(from, new Heard(said, nowNs));
        if (!said.members().isEmpty()) {
            members.put(said.group(), said.members());
        }
    }

    /** What was told about a group is over. */
    void forget(GroupName group) {
        members.remove(group);
        heard.remove(group);
    }

    /** Whether a group is one of them. */
    boolean isKnown(GroupName group) {
        return heard.containsKey(group);
    }

    /** Whether there is a replica on a node, that has just been heard of. */
    boolean isHeard(GroupName group, NodeId node, long nowNs) {
        Heard last = heard.getOrDefault(group, Map.of()).get(node);
        return last != null && nowNs - last.timeNs <= SILENCE_NS_MAX;
    }

    /** Those of a group that have just been heard of. */
    List<ReplicaView> replicas(GroupName group, long nowNs) {
        Map<NodeId, Heard> recent = new TreeMap<>(heard.getOrDefault(group, Map.of()));
        recent.keySet().removeIf(node -> !isHeard(group, node, nowNs));
        // Only a master names the members.
        boolean hasMaster =
                recent.values().stream().anyMatch(each -> !each.said.members().isEmpty());
        List<ReplicaView> views = new ArrayList<>();
        recent.forEach(
                (node, last) ->
                        views.add(
                                new ReplicaView(
                                        group,
                                        node,
                                        0,
                                        last.said.obeyed(),
                                        hasMaster ? LogEnd.EMPTY : last.said.end())));
        return views;
    }

    /**
     * Who belongs to a group, as a master has told; nobody before that.
     *
     * @param wanted go first, in this order
     */
    List<NodeId> members(GroupName group, List<NodeId> wanted) {
        List<NodeId> told = members.getOrDefault(group, List.of());
        List<NodeId> ordered = new ArrayList<>(wanted);
        ordered.retainAll(told);
        told.stream().filter(node -> !ordered.contains(node)).sorted().forEach(ordered::add);
        return ordered;
    }
}
