package io.waystation.controller.admin;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A summary of a replica's heartbeats, which is kept even after the replica becomes unreachable.
 *
 * @param position the highest log end position that the replica has reported
 * @param limit an upper bound on the positions that it may have acknowledged without replication;
 *     {@link Long#MAX_VALUE} if unknown
 * @param ageMs the time since its last heartbeat
 */
public record LastReplicaReport(
        GroupName group, NodeId node, long position, long limit, long ageMs) {

    /** Returns a replica's report, or a report with unknown values if the list has none. */
    static LastReplicaReport find(List<LastReplicaReport> reports, GroupName group, NodeId node) {
        return reports.stream()
                .filter(report -> report.group.equals(group) && report.node.equals(node))
                .findFirst()
                .orElseGet(() ->
                        new LastReplicaReport(group, node, 0, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /**
     * Merges the replica reports of several voters. A replica's {@link #limit} counts as unknown
     * unless a majority of the voters has reported it, because another voter may have received a
     * higher value.
     */
    public static List<LastReplicaReport> ofMajority(
            List<List<LastReplicaReport>> voters, int majority) {
        Map<String, List<LastReplicaReport>> byReplica = new TreeMap<>();
        for (List<LastReplicaReport> voterReports : voters) {
            for (LastReplicaReport report : voterReports) {
                byReplica
                        .computeIfAbsent(report.group + "@" + report.node, key -> new ArrayList<>())
                        .add(report);
            }
        }
        return byReplica.values().stream().map(reports -> merge(reports, majority)).toList();
    }

    private static LastReplicaReport merge(List<LastReplicaReport> reports, int majority) {
        boolean isKnown = reports.size() >= majority;
        return new LastReplicaReport(
                reports.getFirst().group,
                reports.getFirst().node,
                reports.stream().mapToLong(LastReplicaReport::position).max().orElseThrow(),
                isKnown
                        ? reports.stream().mapToLong(LastReplicaReport::limit).max().orElseThrow()
                        : Long.MAX_VALUE,
                reports.stream().mapToLong(LastReplicaReport::ageMs).min().orElseThrow());
    }
}
