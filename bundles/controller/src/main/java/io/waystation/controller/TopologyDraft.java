package io.waystation.controller;

import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A mutable copy of the parts of the controller's state that a topology command can change. Not
 * thread-safe.
 */
final class TopologyDraft {
    final ControllerState before;
    final Map<NodeId, NodeInfo> nodes = new TreeMap<>();
    final Set<NodeId> leavingNodes = new TreeSet<>();
    final Set<NodeId> removedNodes = new TreeSet<>();
    final Map<GroupName, GroupDefinition> groups = new TreeMap<>();
    final Set<GroupName> deletedGroups = new TreeSet<>();

    /** The values of the configuration document. */
    final Map<String, String> values;

    String clusterId = "";
    @Nullable GroupName jmsHome;
    private long revision;

    TopologyDraft(ControllerState before) {
        this.before = before;
        values = new TreeMap<>(before.configuration().values());
        merge(before.topology());
    }

    /**
     * Merges a topology into this draft. Its entries replace the draft's entries with the same
     * name.
     */
    void merge(Topology topology) {
        revision = topology.revision();
        clusterId = topology.clusterId();
        jmsHome = topology.jmsHome();
        nodes.putAll(topology.nodes());
        leavingNodes.addAll(topology.leavingNodes());
        removedNodes.addAll(topology.removedNodes());
        groups.putAll(topology.groups());
        deletedGroups.addAll(topology.deletedGroups());
        nodes.keySet().removeAll(removedNodes);
        groups.keySet().removeAll(deletedGroups);
    }

    GroupDefinition group(GroupName name) {
        GroupDefinition group = groups.get(name);
        Check.input(
                group != null, Text.of("TOPOLOGY_NO_GROUP", "There is no broker group {0}", name));
        return Objects.requireNonNull(group);
    }

    /**
     * Returns the node with the given id, after checking that it exists and is not being
     * decommissioned.
     */
    NodeInfo activeNode(NodeId id) {
        NodeInfo node = nodes.get(id);
        Check.input(node != null, "There is no node %s; the nodes are %s", id, nodes.keySet());
        Check.input(
                !leavingNodes.contains(id),
                Text.of("NODE_DECOMMISSIONING", "Node {0} is being decommissioned", id)
                        .at("members"));
        return Objects.requireNonNull(node);
    }

    void checkBroker(NodeId id) {
        Check.input(
                activeNode(id).isBroker(),
                Text.of("NODE_NOT_A_BROKER", "Node {0} does not have the broker role", id)
                        .at("members"));
    }

    /** Returns the drafted topology, with a new revision if it has changed. */
    Topology topology() {
        return withRevision(revision).equals(before.topology())
                ? before.topology()
                : withRevision(revision + 1);
    }

    private Topology withRevision(long number) {
        return new Topology(
                number,
                clusterId,
                nodes,
                leavingNodes,
                removedNodes,
                groups,
                deletedGroups,
                jmsHome);
    }

    /**
     * Returns the state after the command, with a record for every defined group and none for
     * deleted groups.
     */
    ControllerState state(ChangeTopology command) {
        Map<GroupName, GroupRecord> records = new TreeMap<>(before.groups());
        groups.forEach((name, group) ->
                records.putIfAbsent(name, GroupRecord.of(name, group.members(), Map.of())));
        records.keySet().removeAll(deletedGroups);
        Map<GroupName, List<Election>> elections = new TreeMap<>(before.elections().byGroup());
        elections.keySet().removeAll(deletedGroups);
        return new ControllerState(
                        records,
                        configuration(command),
                        before.keyValues(),
                        before.voters(),
                        new Elections(elections),
                        topology())
                .withCurrentOptions();
    }

    private Configuration configuration(ChangeTopology command) {
        Configuration current = before.configuration();
        if (values.equals(current.values())) {
            return current;
        }
        // The request id only has to differ from that of the previous revision.
        long request =
                current.history().isEmpty() ? 0 : current.history().getLast().requestId() + 1;
        Configuration.Result result =
                current.apply(
                        new ReplaceConfiguration(
                                request,
                                command.author(),
                                command.timeMs(),
                                current.revision(),
                                Revision.NONE,
                                values));
        Check.input(
                result.verdict() == Verdict.CONFIRMED,
                "The configuration document would exceed its size limits");
        return result.configuration();
    }
}
