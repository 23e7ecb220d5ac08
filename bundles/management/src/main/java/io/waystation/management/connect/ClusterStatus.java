package io.waystation.management.connect;

import io.waystation.management.Action;
import io.waystation.management.Role;

import java.util.List;
import java.util.Map;

/**
 * The cluster as it is now.
 *
 * @param nameServers as clients are given them
 */
public record ClusterStatus(String nameServers, List<Group> groups) {

    public static final Action SEE_CLUSTER = Action.of("SEE_CLUSTER", Role.VIEWER);

    /**
     * A broker group.
     *
     * @param zone empty: it says none
     * @param replicas addresses by id; 0 is the master
     * @param answers whether its master answers
     * @param inPerSecond messages stored per second, of the last ten seconds
     * @param outPerSecond messages delivered per second, of the last ten seconds
     * @param total messages stored since it started
     * @param diskPercent of its disk in use
     */
    public record Group(
            String name,
            String cluster,
            String zone,
            Map<Long, String> replicas,
            boolean answers,
            double inPerSecond,
            double outPerSecond,
            long total,
            double diskPercent) {}

    public double inPerSecond() {
        return groups.stream().mapToDouble(Group::inPerSecond).sum();
    }

    public double outPerSecond() {
        return groups.stream().mapToDouble(Group::outPerSecond).sum();
    }

    /** Messages stored since the masters started. */
    public long total() {
        return groups.stream().mapToLong(Group::total).sum();
    }
}
