package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.admin.ReplicaView;
import io.waystation.controller.protocol.Message.DesiredStateRequest;
import io.waystation.controller.protocol.Message.DesiredStateResponse;
import io.waystation.controller.protocol.Message.PlacementUpdate;
import io.waystation.internal.mastership.Placement;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reconciles each group's members with the desired members, and notifies the affected nodes. Used
 * by the controller leader. Not thread-safe.
 */
final class GroupMembers {
    private static final long PLACEMENT_INTERVAL_NS = 1_000_000_000;

    private final VoterPorts ports;
    private final ReplicaTracker replicaTracker;
    private final SelfElectedGroups selfElected = new SelfElectedGroups();
    private final Map<GroupName, Map<NodeId, Long>> placementSentNs = new HashMap<>();

    GroupMembers(VoterPorts ports, ReplicaTracker replicaTracker) {
        this.ports = ports;
        this.replicaTracker = replicaTracker;
    }

    /**
     * Returns the command that moves a group towards its desired members, or null if no change is
     * possible now.
     */
    @Nullable ControllerCommand nextChange(GroupRecord group, Configuration configuration) {
        List<NodeId> desired = group.desiredMembers();
        if (group.isSelfElected()) {
            List<NodeId> reported = selfElected.members(group.group(), desired);
            if (reported.isEmpty()) {
                return null;
            }
            return reported.containsAll(desired)
                            || group.options().containsKey(Configuration.MEMBERS)
                    ? new Configure(group.group(), reported)
                    : pinDesiredMembers(group, configuration);
        }
        return mayBecome(group, desired) ? new Configure(group.group(), desired) : null;
    }

    /**
     * Returns the command that replaces {@code minInSync=auto} with 2, or null unless a second
     * replica is in sync. A replica that only replaces a leaving one does not count.
     */
    @Nullable ControllerCommand raiseMinInSync(GroupRecord group, ControllerState state) {
        Set<NodeId> leaving = state.topology().leavingNodes();
        long copies =
                group.desiredMembers().stream()
                        .filter(node -> group.hasAllCommitted(node) && !leaving.contains(node))
                        .count();
        int raised = GroupOptions.DEFAULT.minInSync();
        return copies >= raised && GroupOptions.AUTO.equals(minInSync(group))
                ? set(
                        group,
                        GroupOptions.MIN_IN_SYNC,
                        Integer.toString(raised),
                        state.configuration())
                : null;
    }

    /** Returns the group's own value, or else the one from its master's settings. */
    private @Nullable String minInSync(GroupRecord group) {
        return group.options()
                .getOrDefault(
                        GroupOptions.MIN_IN_SYNC,
                        replicaTracker.masterOptions(group).get(GroupOptions.MIN_IN_SYNC));
    }

    /**
     * Returns a command that stores the current desired members in the configuration document.
     * Without that entry, the desired members default to the actual ones. A replica that leaves the
     * group temporarily, to rejoin under a new member id, would then drop out of the desired
     * members and never be added back.
     */
    private ReplaceConfiguration pinDesiredMembers(GroupRecord group, Configuration configuration) {
        String members =
                group.desiredMembers().stream().map(NodeId::value).collect(Collectors.joining("+"));
        return set(group, Configuration.MEMBERS, members, configuration);
    }

    private ReplaceConfiguration set(
            GroupRecord group, String option, String value, Configuration configuration) {
        Map<String, String> values = new HashMap<>(configuration.values());
        values.put(Configuration.key(group.group(), option), value);
        // Round to whole seconds, so that the command compares equal and is not proposed again at
        // every tick.
        long timeMs = ports.wallMs() / 1_000 * 1_000;
        long revision = configuration.revision();
        return new ReplaceConfiguration(
                timeMs + revision,
                Configuration.CONTROLLER,
                timeMs,
                revision,
                Revision.NONE,
                values);
    }

    /**
     * Returns whether a group's members may be changed to the desired ones now. An in-sync replica
     * is removed only while all remaining in-sync replicas are reachable.
     */
    private boolean mayBecome(GroupRecord group, List<NodeId> desired) {
        return desired.containsAll(group.inSync())
                || group.inSync().stream()
                        .filter(desired::contains)
                        .allMatch(replicaTracker.logEnds(group, ports.nowNs())::containsKey);
    }

    /**
     * Sends the group's member list to members that send no heartbeats, because they may not have
     * been notified of their membership yet.
     */
    void notifyMissingMembers(GroupRecord group, Topology topology) {
        if (group.isSelfElected() && selfElected.isKnown(group.group())) {
            List<NodeId> desired = group.desiredMembers();
            desired.stream()
                    .filter(node -> !selfElected.isReachable(group.group(), node, ports.nowNs()))
                    .forEach(node -> sendPlacement(group, desired, node));
        } else if (!group.isBeforeFirstElection() || isCreated(group, topology)) {
            Set<NodeId> reachable = replicaTracker.logEnds(group, ports.nowNs()).keySet();
            group.members().stream()
                    .filter(member -> !reachable.contains(member))
                    .forEach(member -> sendPlacement(group, group.members(), member));
        }
    }

    /**
     * Returns whether the leaving nodes can be removed from a group. That is the case if none of
     * them is a desired member, or if all other desired members are running.
     */
    boolean canSpare(GroupRecord group, Set<NodeId> leaving) {
        return Collections.disjoint(group.desiredMembers(), leaving)
                || group.desiredMembers().stream()
                        .allMatch(node -> leaving.contains(node) || isRunning(group, node));
    }

    private boolean isRunning(GroupRecord group, NodeId node) {
        return group.isSelfElected()
                ? selfElected.isReachable(group.group(), node, ports.nowNs())
                : replicaTracker.logEnds(group, ports.nowNs()).containsKey(node);
    }

    /**
     * Returns whether a group was created at run time. No node's settings list such a group, so
     * even its initial members must be notified of their membership.
     */
    private static boolean isCreated(GroupRecord group, Topology topology) {
        GroupDefinition definition = topology.groups().get(group.group());
        return definition != null && definition.origin() == GroupDefinition.Origin.CREATED;
    }

    /** Notifies a node that it is not a member of the group. */
    void notifyNonMember(GroupRecord group, NodeId node) {
        sendPlacement(group, group.members(), node);
    }

    /** Sends a group's members to a node, at most once a second. */
    private void sendPlacement(GroupRecord group, List<NodeId> members, NodeId node) {
        Map<NodeId, Long> sentNs =
                placementSentNs.computeIfAbsent(group.group(), key -> new HashMap<>());
        Long lastNs = sentNs.get(node);
        if (lastNs == null || ports.nowNs() - lastNs > PLACEMENT_INTERVAL_NS) {
            sentNs.put(node, ports.nowNs());
            ports.send(node, new PlacementUpdate(new Placement(group.group(), members)));
        }
    }

    /**
     * Responds with the desired state to a replica of a group that elects its own master. A node is
     * notified of its removal only after the group's master has removed it from the members.
     */
    void onDesiredStateRequest(NodeId from, DesiredStateRequest request, GroupRecord group) {
        if (group.isSelfElected()) {
            selfElected.onReport(from, request, ports.nowNs());
        }
        ports.send(from, new DesiredStateResponse(group.group(), group.desiredState()));
        if (!group.desiredMembers().contains(from) && !group.members().contains(from)) {
            notifyNonMember(group, from);
        }
    }

    /**
     * Discards the reports that a group's replicas sent while they elected their own master. Called
     * after a strategy change.
     */
    void clearReports(GroupName group) {
        selfElected.clear(group);
    }

    /**
     * Returns the replicas that have reported recently if the group elects its own master, or an
     * empty list for other groups.
     */
    List<ReplicaView> selfElectedReplicas(GroupRecord group) {
        return group.isSelfElected()
                ? selfElected.replicas(group.group(), ports.nowNs())
                : List.of();
    }
}
