package io.waystation.controller.node;

import io.waystation.controller.lease.LeaseTimes;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The controller settings of one cluster node.
 *
 * @param directory the directory in which a voter stores its state
 */
record ControllerOptions(NodeId self, VoterOptions voters, Path directory) {
    /**
     * Parses and validates the node's settings.
     *
     * @param nodes all cluster nodes, each as {@code id@host:port}
     * @param voters the ids of the initial voters. If empty, the first one, three or five entries
     *     of {@code nodes} are used, as many as are available
     * @param groups the initial groups, each as {@code name@node+node}
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if the settings are
     *     inconsistent
     */
    static ControllerOptions of(
            NodeId self, String[] nodes, String[] voters, String[] groups, Path directory) {
        List<NodeId> all = Arrays.stream(nodes).map(ControllerOptions::name).toList();
        Map<GroupName, List<NodeId>> members = members(groups);
        List<NodeId> placed = members.values().stream().flatMap(List::stream).toList();
        if (all.size() == 2 && !placed.contains(self) && !all.containsAll(placed)) {
            // A later node knows one member and has a copy of the groups. It must not found a
            // cluster.
            List<NodeId> member = all.stream().filter(node -> !node.equals(self)).toList();
            return new ControllerOptions(
                    self, new VoterOptions(member, LeaseTimes.DEFAULT, Map.of()), directory);
        }
        List<NodeId> chosen =
                voters.length > 0
                        ? Arrays.stream(voters).map(NodeId::new).toList()
                        : all.subList(
                                0,
                                Math.min(ConfigurationCatalogue.VOTERS_MAX, (all.size() - 1) | 1));
        Check.input(
                all.containsAll(chosen)
                        && chosen.size() % 2 == 1
                        && chosen.size() <= ConfigurationCatalogue.VOTERS_MAX,
                "controller.voters: %s are not one, three or five of cluster.nodes",
                chosen);
        members.forEach((group, groupNodes) ->
                Check.input(
                        all.containsAll(groupNodes),
                        "broker.groups: %s has unknown nodes; list all of %s in" + " cluster.nodes",
                        group,
                        groupNodes));
        return new ControllerOptions(
                self, new VoterOptions(chosen, LeaseTimes.DEFAULT, members), directory);
    }

    private static Map<GroupName, List<NodeId>> members(String[] groups) {
        Map<GroupName, List<NodeId>> members = new TreeMap<>();
        for (String group : groups) {
            int at = group.indexOf('@');
            members.put(
                    new GroupName(group.substring(0, at)),
                    Arrays.stream(group.substring(at + 1).split("\\+")).map(NodeId::new).toList());
        }
        return members;
    }

    ControllerOptions withRecoveryWaitMs(long waitMs) {
        return new ControllerOptions(
                self,
                new VoterOptions(
                        voters.voters(),
                        voters.times(),
                        voters.groups(),
                        TimeUnit.MILLISECONDS.toNanos(waitMs)),
                directory);
    }

    /**
     * Returns the options of a restored cluster, whose topology defines the groups that it names.
     */
    ControllerOptions restored(List<NodeId> initialVoters, Topology topology) {
        Map<GroupName, List<NodeId>> groups = new TreeMap<>(voters.groups());
        groups.keySet().removeAll(topology.groups().keySet());
        groups.keySet().removeAll(topology.deletedGroups());
        return new ControllerOptions(
                self, new VoterOptions(initialVoters, voters.times(), groups), directory);
    }

    private static NodeId name(String node) {
        return new NodeId(node.substring(0, node.indexOf('@')));
    }

    /**
     * Returns whether this node is an initial voter. Once the controller exists, its state
     * determines the voters.
     */
    boolean isInitialVoter() {
        return voters.voters().contains(self);
    }
}
