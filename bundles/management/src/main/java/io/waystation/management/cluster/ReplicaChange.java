package io.waystation.management.cluster;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;

/**
 * The preview of adding a replica to a group or removing one.
 *
 * @param members the nodes that host a replica afterwards, preferred master first
 * @param obstacle the failed precondition, in human-readable form; empty if the change is possible
 * @param warning describes a risk that does not prevent the change; empty if there is none
 */
public record ReplicaChange(
        String group, String node, List<String> members, Text obstacle, String warning) {

    /**
     * The name of the replication strategy that requires {@code minInSync} in-sync replicas for
     * writes.
     */
    private static final String SYNC = "sync";

    public ReplicaChange {
        members = List.copyOf(members);
    }

    public static ReplicaChange adding(BrokerGroup group, String node) {
        List<String> members = new ArrayList<>(group.members());
        members.add(node);
        Text obstacle = obstacle(group);
        if (obstacle.isEmpty() && group.members().contains(node)) {
            obstacle =
                    Text.of(
                            "REPLICA_EXISTS",
                            "{0} already has a replica of {1}",
                            node,
                            group.name());
        }
        return new ReplicaChange(group.name(), node, members, obstacle, "");
    }

    public static ReplicaChange removing(BrokerGroup group, String node) {
        List<String> members = new ArrayList<>(group.members());
        members.remove(node);
        Text obstacle = obstacle(group);
        if (obstacle.isEmpty()) {
            obstacle = obstacleOfRemoval(group, node);
        }
        return new ReplicaChange(
                group.name(),
                node,
                members,
                obstacle,
                obstacle.isEmpty() ? warningOfRemoval(group, node) : "");
    }

    private static String warningOfRemoval(BrokerGroup group, String node) {
        long left = group.inSync().stream().filter(each -> !each.equals(node)).count();
        int needed =
                switch (group.strategy()) {
                    case SYNC -> Math.max(1, group.minInSync());
                    case "raft" -> (group.members().size() - 1) / 2 + 1;
                    default -> 1;
                };
        return left > needed
                ? ""
                : "Afterwards %s has no redundancy: the loss of one more replica can stop writes or lose messages. Add one with 'waystation broker-group add-replica %s'."
                        .formatted(group.name(), group.name());
    }

    private static Text obstacle(BrokerGroup group) {
        return switch (group.knowledge()) {
            case ALONE -> Text.of("GROUP_UNMANAGED", "no controller manages {0}", group.name());
            case SELF_ELECTED ->
                    group.members().size() == 1
                            ? Text.of(
                                    "GROUP_SINGLE",
                                    "{0} was created with one replica and cannot have more",
                                    group.name())
                            : Text.EMPTY;
            case ADOPTING, IN_DOUBT ->
                    Text.of(
                            "IN_SYNC_SET_UNKNOWN",
                            "the in-sync set of {0} is unknown until all its replicas are back",
                            group.name());
            case SETTLED -> Text.EMPTY;
        };
    }

    private static Text obstacleOfRemoval(BrokerGroup group, String node) {
        if (!group.members().contains(node)) {
            return Text.of(
                    "NO_REPLICA",
                    "{0} has no replica of {1}; the replicas are on {2}",
                    node,
                    group.name(),
                    String.join(", ", group.members()));
        }
        boolean isAnyLeft =
                group.replicas().stream()
                        .anyMatch(replica ->
                                !replica.node().equals(node)
                                        && replica.inSync()
                                        && !replica.inDoubt()
                                        && replica.state() != Replica.State.SILENT);
        if (!isAnyLeft) {
            return Text.of(
                    "LAST_IN_SYNC_REPLICA",
                    "{0} is the only reachable in-sync replica of {1}",
                    node,
                    group.name());
        }
        if (group.knowledge() == BrokerGroup.Knowledge.SELF_ELECTED) {
            return obstacleOfMajority(group, node);
        }
        int left = group.inSync().size() - 1;
        boolean stopsWrites =
                group.inSync().contains(node)
                        && group.strategy().equals(SYNC)
                        && left < group.minInSync();
        return stopsWrites
                ? Text.of(
                        "BELOW_MIN_IN_SYNC",
                        "{0} replicas of {1} would be in sync, but writes require minInSync={2}",
                        left,
                        group.name(),
                        group.minInSync())
                : Text.EMPTY;
    }

    private static Text obstacleOfMajority(BrokerGroup group, String node) {
        int others = group.members().size() - 1;
        long left = group.inSync().stream().filter(each -> !each.equals(node)).count();
        return left <= others / 2
                ? Text.of(
                        "BELOW_MAJORITY",
                        "only {0} of the other {1} replicas of {2} are in sync, but a majority is"
                                + " required",
                        left,
                        others,
                        group.name())
                : Text.EMPTY;
    }

    public boolean isPossible() {
        return obstacle.isEmpty();
    }

    /**
     * Checks that the change is possible.
     *
     * @throws ManagementException INVALID with the failed precondition
     */
    void check() {
        if (!isPossible()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
    }
}
