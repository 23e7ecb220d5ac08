package io.waystation.management.connect;

import io.waystation.management.Action;
import io.waystation.management.Role;

import java.util.List;
import java.util.Map;

/**
 * A snapshot of the cluster's broker groups and their traffic.
 *
 * @param nameServers the name server addresses that clients use
 */
public record ClusterStatus(String nameServers, List<Group> groups) {

    public static final Action SEE_CLUSTER = Action.of("SEE_CLUSTER", Role.VIEWER);

    /**
     * The status of one broker group.
     *
     * @param zone the group's zone; empty if it reports none
     * @param replicas the replica addresses by broker id; id 0 is the master
     * @param answers whether the master responds
     * @param inPerSecond messages stored per second, averaged over ten seconds
     * @param outPerSecond messages delivered per second, averaged over ten seconds
     * @param total messages stored since the master started
     * @param diskPercent the master's disk usage in percent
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

    /** Returns the number of messages stored since the masters started. */
    public long total() {
        return groups.stream().mapToLong(Group::total).sum();
    }
}
