package io.waystation.management.cluster;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;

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
        String group, String node, List<String> members, String obstacle, String warning) {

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
        String obstacle = obstacle(group);
        if (obstacle.isEmpty() && group.members().contains(node)) {
            obstacle = "%s already has a replica of %s".formatted(node, group.name());
        }
        return new ReplicaChange(group.name(), node, members, obstacle, "");
    }

    public static ReplicaChange removing(BrokerGroup group, String node) {
        List<String> members = new ArrayList<>(group.members());
        members.remove(node);
        String obstacle = obstacle(group);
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

    private static String obstacle(BrokerGroup group) {
        return switch (group.knowledge()) {
            case ALONE -> "no controller manages " + group.name();
            case SELF_ELECTED ->
                    group.members().size() == 1
                            ? "%s was created with one replica and cannot have more"
                                    .formatted(group.name())
                            : "";
            case ADOPTING, IN_DOUBT ->
                    "the in-sync set of %s is unknown until all its replicas are back"
                            .formatted(group.name());
            case SETTLED -> "";
        };
    }

    private static String obstacleOfRemoval(BrokerGroup group, String node) {
        if (!group.members().contains(node)) {
            return "%s has no replica of %s; the replicas are on %s"
                    .formatted(node, group.name(), String.join(", ", group.members()));
        }
        boolean isAnyLeft =
                group.replicas().stream()
                        .anyMatch(
                                replica ->
                                        !replica.node().equals(node)
                                                && replica.inSync()
                                                && !replica.inDoubt()
                                                && replica.state() != Replica.State.SILENT);
        if (!isAnyLeft) {
            return "%s is the only reachable in-sync replica of %s".formatted(node, group.name());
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
                ? "%s replicas of %s would be in sync, but writes require minInSync=%s"
                        .formatted(left, group.name(), group.minInSync())
                : "";
    }

    private static String obstacleOfMajority(BrokerGroup group, String node) {
        int others = group.members().size() - 1;
        long left = group.inSync().stream().filter(each -> !each.equals(node)).count();
        return left <= others / 2
                ? "only %s of the other %s replicas of %s are in sync, but a majority is required"
                        .formatted(left, others, group.name())
                : "";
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
