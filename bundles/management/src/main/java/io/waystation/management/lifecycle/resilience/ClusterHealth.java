package io.waystation.management.lifecycle.resilience;

import io.waystation.management.cluster.Node;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.monitoring.alert.Alarm;
import io.waystation.management.recovery.site.LinkObservation;

import java.util.List;
import java.util.Optional;

/**
 * The availability of a cluster, as observed at one time. Immutable.
 *
 * @param groupsUp the number of broker groups that accept messages
 * @param isDegraded whether an alarm of the cluster is active, a node is unreachable or a replica
 *     or mirror is out of sync
 */
public record ClusterHealth(int nodesUp, int nodes, int groupsUp, int groups, boolean isDegraded) {

    /** The verdict, which combines the availability with the resilience check. */
    public enum State {
        UNKNOWN,
        CRITICAL,
        DEGRADED,

        /** A node refuses all clients, because nobody has chosen how they get access. */
        CLOSED,

        /** All nodes and groups are available, but a check has no result yet. */
        RUNNING,
        AT_RISK,
        ONE_NODE,
        ONE_ZONE,
        HEALTHY
    }

    public static ClusterHealth of(
            List<Node> nodes, List<BrokerGroup> groups, List<Alarm> alarms, LinkObservation link) {
        int nodesUp = (int) nodes.stream().filter(node -> node.state() == Node.State.UP).count();
        return new ClusterHealth(
                nodesUp,
                nodes.size(),
                (int)
                        groups.stream()
                                .filter(group ->
                                        group.acceptsWrites()
                                                && !link.lacksPrimary(group.name())
                                                && !lacksPrimary(group, alarms)
                                                && !failsProbes(group, alarms))
                                .count(),
                groups.size(),
                alarms.stream().anyMatch(alarm -> !alarm.type().concernsApplications())
                        || link.isInterrupted()
                        || nodesUp < nodes.size()
                        || groups.stream()
                                .anyMatch(group -> group.inSyncCount() < group.members().size()));
    }

    private static boolean failsProbes(BrokerGroup group, List<Alarm> alarms) {
        return alarms.stream()
                .anyMatch(alarm ->
                        alarm.is("GROUP_UNAVAILABLE") && alarm.subject().equals(group.name()));
    }

    /** At a mirror site, or a former one, a group has a master even while it accepts no writes. */
    private static boolean lacksPrimary(BrokerGroup group, List<Alarm> alarms) {
        return alarms.stream()
                .filter(alarm -> alarm.is("DR_NO_PRIMARY") || alarm.is("DR_READ_ONLY_COPY"))
                .anyMatch(alarm -> alarm.group().equals(group.name()));
    }

    /**
     * Returns the verdict. It is healthy only if everything was checked.
     *
     * @param areAlarmsClear whether a recent check has found no alarm condition
     * @param resilience empty until the resilience check has finished
     */
    public State state(boolean areAlarmsClear, Optional<ResilienceReport> resilience) {
        if (groupsUp < groups) {
            return State.CRITICAL;
        }
        if (isDegraded) {
            return State.DEGRADED;
        }
        if (groups == 0) {
            return State.UNKNOWN;
        }
        if (resilience.filter(ClusterHealth::hasClosedNode).isPresent()) {
            return State.CLOSED;
        }
        State checked = resilience.map(ClusterHealth::state).orElse(State.RUNNING);
        return areAlarmsClear || checked == State.AT_RISK ? checked : State.RUNNING;
    }

    private static boolean hasClosedNode(ResilienceReport report) {
        return report.findings().stream()
                .anyMatch(finding -> finding.kind() == Finding.Kind.ACCESS_NOT_CHOSEN);
    }

    private static State state(ResilienceReport report) {
        if (report.nodes() == 1) {
            return State.ONE_NODE;
        }
        if (!report.survivesNodeLoss()) {
            return State.AT_RISK;
        }
        if (report.zones().size() == 1) {
            return State.ONE_ZONE;
        }
        return report.survivesZoneLoss() ? State.HEALTHY : State.AT_RISK;
    }
}
