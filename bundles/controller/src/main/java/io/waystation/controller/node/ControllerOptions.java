package io.waystation.controller.node;

import io.waystation.controller.ConfigurationCatalogue;
import io.waystation.controller.LeaseTimes;
import io.waystation.controller.protocol.VoterOptions;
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
 * Of a node of a cluster.
 *
 * @param folder where a voter keeps what it knows
 */
record ControllerOptions(NodeId self, VoterOptions voters, Path folder) {
    /**
     * @param nodes all of the cluster, {@code id@host:port}
     * @param voters their ids; none = as many of the first nodes as make an odd number, five at the
     *     most
     * @param groups {@code name@node+node}
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) when they do not fit
     */
    static ControllerOptions of(
            NodeId self, String[] nodes, String[] voters, String[] groups, Path folder) {
        List<NodeId> all = Arrays.stream(nodes).map(ControllerOptions::name).toList();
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
        Map<GroupName, List<NodeId>> members = new TreeMap<>();
        for (String group : groups) {
            int at = group.indexOf('@');
            List<NodeId> nodesOf =
                    Arrays.stream(group.substring(at + 1).split("\\+")).map(NodeId::new).toList();
            Check.input(all.containsAll(nodesOf), "broker.groups: %s has unknown nodes", group);
            members.put(new GroupName(group.substring(0, at)), nodesOf);
        }
        return new ControllerOptions(
                self, new VoterOptions(chosen, LeaseTimes.DEFAULT, members), folder);
    }

    ControllerOptions withRecoveryWaitMs(long waitMs) {
        return new ControllerOptions(
                self,
                new VoterOptions(
                        voters.voters(),
                        voters.times(),
                        voters.groups(),
                        TimeUnit.MILLISECONDS.toNanos(waitMs)),
                folder);
    }

    private static NodeId name(String node) {
        return new NodeId(node.substring(0, node.indexOf('@')));
    }

    /** Whether the controller begins with this node; later its state tells. */
    boolean isVoter() {
        return voters.voters().contains(self);
    }
}
