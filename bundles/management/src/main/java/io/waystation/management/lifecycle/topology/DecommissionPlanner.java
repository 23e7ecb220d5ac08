package io.waystation.management.lifecycle.topology;

import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.TopologyChange;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.lifecycle.topology.TopologyPlan.Kind;
import io.waystation.management.lifecycle.topology.TopologyPlan.Step;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the nodes that take over the replicas and the controller voter role of a node that is
 * being decommissioned. Each instance computes one plan. Not thread-safe.
 */
final class DecommissionPlanner {
    private final ControllerState state;
    private final NodeSelector selector;
    private final NodeId node;
    private final Predicate<NodeInfo> isCandidate;
    private final Map<GroupName, NodeId> replacements = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final List<Text> obstacles = new ArrayList<>();

    /**
     * Creates a planner for decommissioning one node.
     *
     * @param replacement the only node that may take over from it; empty to allow any node
     */
    DecommissionPlanner(NodeSelector selector, NodeId node, String replacement) {
        this.state = selector.state();
        this.selector = selector;
        this.node = node;
        isCandidate =
                other ->
                        !other.id().equals(node)
                                && (replacement.isEmpty()
                                        || other.id().value().equals(replacement));
        if (!replacement.isEmpty() && selector.next(List.of(), isCandidate).isEmpty()) {
            obstacles.add(
                    Text.of(
                                    "REPLACEMENT_UNSUITABLE",
                                    "The replacement {0} must be another node that is reachable and"
                                            + " not drained",
                                    replacement)
                            .at("replacement"));
        }
    }

    PlannedChange plan(List<BrokerGroup> groups) {
        if (state.topology().leavingNodes().contains(node)) {
            obstacles.add(Rejection.ALREADY_DECOMMISSIONING.text(node));
        }
        for (BrokerGroup group : groups) {
            GroupRecord record = state.group(new GroupName(group.name()));
            if (record != null && record.desiredMembers().contains(node)) {
                planReplica(group, record);
            }
        }
        NodeId voter = state.voters().nodes().contains(node) ? planVote() : null;
        steps.add(Kind.REMOVE_NODE.with(node));
        steps.add(
                Kind.NAME_SERVERS.with(
                        state.topology().nodes().values().stream()
                                .filter(other -> !other.id().equals(node))
                                .map(other -> other.endpoints().nameServer())
                                .filter(address -> !address.isEmpty())
                                .collect(Collectors.joining(";"))));
        return PlannedChange.of(
                state,
                new TopologyChange.Decommission(node, replacements, voter),
                steps,
                obstacles);
    }

    private void planReplica(BrokerGroup group, GroupRecord record) {
        List<NodeId> staying = new ArrayList<>(staying(record.desiredMembers()));
        NodeId next = selector.next(staying, isCandidate.and(NodeInfo::isBroker)).orElse(null);
        if (next == null) {
            steps.add(Kind.DROP_REPLICA.with(group.name(), node, staying.size()));
        } else {
            steps.add(Kind.MOVE_REPLICA.with(group.name(), next, node));
            replacements.put(record.group(), next);
            staying.add(next);
        }
        if (group.master().isEmpty()) {
            obstacles.add(Rejection.NO_MASTER.text(group.name()));
        } else if (group.inSyncNodes().isEmpty()) {
            // The controller keeps a master on record for which it has no successor.
            obstacles.add(
                    Text.of(
                            "DECOMMISSION_NO_COPY",
                            "No replica that has all messages of broker group {0} is running. Start"
                                    + " one, or give the messages up with 'waystation broker-group"
                                    + " delete {0} --force'",
                            group.name()));
        }
        if (group.knowledge() == BrokerGroup.Knowledge.SELF_ELECTED
                && group.members().size() == 1) {
            obstacles.add(
                    Text.of(
                            "DECOMMISSION_SINGLE_REPLICA",
                            "Broker group {0} elects its own master and has one replica, so it"
                                    + " cannot move",
                            group.name()));
        }
        if (group.strategy().equals("sync") && staying.size() < group.minInSync()) {
            obstacles.add(
                    Text.of(
                            "DECOMMISSION_MIN_IN_SYNC",
                            "Broker group {0} would have fewer replicas than minInSync={1}. Join"
                                    + " another node first",
                            group.name(),
                            group.minInSync()));
        }
        ZoneRequirement.violation(
                        record,
                        state.topology().nodes().values().stream()
                                .filter(other -> staying.contains(other.id()))
                                .map(NodeInfo::zone))
                .ifPresent(obstacles::add);
    }

    private @Nullable NodeId planVote() {
        List<NodeId> desired = state.configuration().voters();
        List<NodeId> staying = staying(desired.isEmpty() ? state.voters().nodes() : desired);
        NodeId next = selector.next(staying, isCandidate).orElse(null);
        steps.add(
                next == null
                        ? Kind.DROP_VOTE.with(node, staying.size())
                        : Kind.MOVE_VOTE.with(next, node));
        return next;
    }

    private List<NodeId> staying(Collection<NodeId> nodes) {
        return nodes.stream()
                .filter(other ->
                        !other.equals(node) && !state.topology().leavingNodes().contains(other))
                .toList();
    }
}
