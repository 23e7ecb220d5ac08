package io.waystation.management.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.alert.Alarm.Cause;
import io.waystation.management.alert.Alarm.Kind;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.Replica;
import io.waystation.management.connect.Replica.State;
import io.waystation.management.metrics.Measure;
import io.waystation.management.metrics.Series;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What of all that is known of a cluster is an alarm.
 *
 * @param diskPercent how full a disk may be: retention by the disk's fill begins before the initial
 *     value, unless it is off or others fill the disk
 * @param lagBytes how far a replica may be behind
 * @param backlogMessages how much a consumer group may have left
 */
public record AlarmRules(long diskPercent, long lagBytes, long backlogMessages) {

    public static AlarmRules in(KeyValues settings) {
        return new AlarmRules(
                Setting.DISK_PERCENT.numberIn(settings),
                Setting.LAG_MIB.numberIn(settings) << 20,
                Setting.BACKLOG_MESSAGES.numberIn(settings));
    }

    /**
     * @return the value of each that there is
     */
    public Map<Cause, Long> find(List<BrokerGroup> groups, Map<Series, Double> measured) {
        Map<Cause, Long> found = new HashMap<>();
        Set<String> silent = silentNodes(groups);
        silent.forEach(node -> found.put(new Cause(Kind.NODE_SILENT, node), 0L));
        for (BrokerGroup group : groups) {
            if (group.replicas().stream().noneMatch(each -> each.state() == State.MASTER)) {
                found.put(new Cause(Kind.NO_MASTER, group.name()), 0L);
            }
            for (Replica replica : group.replicas()) {
                if (!silent.contains(replica.node()) && isBehind(replica)) {
                    found.put(
                            new Cause(Kind.REPLICA_BEHIND, group.name() + "@" + replica.node()),
                            Math.max(0, replica.lagBytes()));
                }
            }
        }
        measured.forEach(
                (series, value) -> {
                    if (series.measure() == Measure.DISK && value >= diskPercent) {
                        found.put(new Cause(Kind.DISK, series.of()), Math.round(value));
                    } else if (series.measure() == Measure.BACKLOG && value >= backlogMessages) {
                        found.put(new Cause(Kind.BACKLOG, series.of()), Math.round(value));
                    }
                });
        return found;
    }

    /** Returns alarms for nodes such as a witness, whose state no replica reveals. */
    public static Map<Cause, Long> findSilentWithoutReplicas(
            List<BrokerGroup> groups, List<String> disconnectedNodes) {
        return disconnectedNodes.stream()
                .filter(node -> groups.stream().noneMatch(group -> group.members().contains(node)))
                .collect(Collectors.toMap(node -> new Cause(Kind.NODE_SILENT, node), _ -> 0L));
    }

    /** Those none of whose replicas answers. */
    private static Set<String> silentNodes(List<BrokerGroup> groups) {
        Set<String> silent = new HashSet<>();
        Set<String> heard = new HashSet<>();
        for (BrokerGroup group : groups) {
            for (Replica replica : group.replicas()) {
                (replica.state() == State.SILENT ? silent : heard).add(replica.node());
            }
        }
        silent.removeAll(heard);
        // Without a controller nobody knows whose replica it is that does not answer.
        silent.remove("");
        return silent;
    }

    private boolean isBehind(Replica replica) {
        return switch (replica.state()) {
            case MASTER -> false;
            case LEARNER -> replica.lagBytes() >= lagBytes;
            default -> !replica.inSync() || replica.lagBytes() >= lagBytes;
        };
    }
}
