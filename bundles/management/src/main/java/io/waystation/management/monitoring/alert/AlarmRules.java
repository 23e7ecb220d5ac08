package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.core.connect.Replica.State;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.alert.Alarm.Cause;
import io.waystation.management.monitoring.metrics.Measure;
import io.waystation.management.monitoring.metrics.Series;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The thresholds and rules that derive alarms from the cluster's state.
 *
 * @param diskPercent the disk usage at which an alarm is raised. The default is higher than the
 *     usage at which disk-based retention starts deleting messages. It is therefore reached only if
 *     that retention is off or other files fill the disk
 * @param lagBytes the replica lag at which an alarm is raised
 * @param backlogMessages the consumer group backlog at which an alarm is raised
 */
public record AlarmRules(long diskPercent, long lagBytes, long backlogMessages) {

    public static AlarmRules in(KeyValues settings) {
        return new AlarmRules(
                Setting.DISK_PERCENT.numberIn(settings),
                Setting.LAG_MIB.numberIn(settings) << 20,
                Setting.BACKLOG_MESSAGES.numberIn(settings));
    }

    /** Returns the alarm conditions that currently hold, each with its measured value. */
    public Map<Cause, Long> find(List<BrokerGroup> groups, Map<Series, Double> measured) {
        Map<Cause, Long> found = new HashMap<>();
        Set<String> unreachable = unreachableNodes(groups);
        unreachable.forEach(node -> found.put(new Cause("NODE_SILENT", node), 0L));
        for (BrokerGroup group : groups) {
            if (group.replicas().stream().noneMatch(each -> each.state() == State.MASTER)) {
                found.put(new Cause("NO_MASTER", group.name()), 0L);
            }
            for (Replica replica : group.replicas()) {
                if (!replica.node().isEmpty()
                        && !unreachable.contains(replica.node())
                        && isBehind(replica)) {
                    found.put(
                            new Cause("REPLICA_BEHIND", group.name() + "@" + replica.node()),
                            Math.max(0, replica.lagBytes()));
                }
            }
        }
        measured.forEach((series, value) -> {
            if (series.measure() == Measure.DISK && value >= diskPercent) {
                found.put(new Cause("DISK", series.of()), Math.round(value));
            } else if (series.measure() == Measure.BACKLOG && value >= backlogMessages) {
                found.put(new Cause("BACKLOG", series.of()), Math.round(value));
            }
        });
        return found;
    }

    /**
     * Returns alarms for disconnected nodes that host no replica, such as a node that is only a
     * controller voter.
     */
    public static Map<Cause, Long> findUnreachableWithoutReplicas(
            List<BrokerGroup> groups, List<String> disconnectedNodes) {
        return disconnectedNodes.stream()
                .filter(node -> groups.stream().noneMatch(group -> group.members().contains(node)))
                .collect(Collectors.toMap(node -> new Cause("NODE_SILENT", node), _ -> 0L));
    }

    /** Returns the nodes on which no replica responds. */
    private static Set<String> unreachableNodes(List<BrokerGroup> groups) {
        Set<String> unreachable = new HashSet<>();
        Set<String> reachable = new HashSet<>();
        for (BrokerGroup group : groups) {
            for (Replica replica : group.replicas()) {
                (replica.state() == State.SILENT ? unreachable : reachable).add(replica.node());
            }
        }
        unreachable.removeAll(reachable);
        // Ignore the empty node name. Without a controller, the node of an unreachable replica is
        // unknown and its name is left empty.
        unreachable.remove("");
        return unreachable;
    }

    private boolean isBehind(Replica replica) {
        return switch (replica.state()) {
            case MASTER -> false;
            case LEARNER -> replica.lagBytes() >= lagBytes;
            default -> !replica.inSync() || replica.lagBytes() >= lagBytes;
        };
    }
}
