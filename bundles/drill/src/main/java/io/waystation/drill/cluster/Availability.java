package io.waystation.drill.cluster;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Checks whether the broker groups of a cluster are available.
 *
 * @param plan the expected sites and groups
 */
record Availability(ClusterPlan plan) {

    /** The default minimum number of in-sync replicas, below which a master refuses writes. */
    private static final int IN_SYNC_MIN = 2;

    /**
     * Describes the groups that have no writable master, or returns an empty string if there are
     * none.
     */
    String notWritable(ClusterStatus status) {
        return describeFailing(
                "no writable master: ",
                status,
                (site, group) ->
                        inSync(site, group) >= Math.min(IN_SYNC_MIN, replicas(site, group)));
    }

    /**
     * Describes the groups with a replica that is not in sync, or returns an empty string if there
     * are none.
     */
    String notInSync(ClusterStatus status) {
        return describeFailing(
                "not in sync: ",
                status,
                (site, group) ->
                        inSync(site, group) >= replicas(site, group)
                                && site.replicas(group.name()).stream()
                                        .noneMatch(ReplicaStatus::isSilent));
    }

    /** Returns at least 1, so that a group without any replica does not count as available. */
    private static int replicas(ClusterStatus status, ClusterPlan.Group group) {
        return Math.max(1, status.replicas(group.name()).size());
    }

    private static int inSync(ClusterStatus status, ClusterPlan.Group group) {
        return status.master(group.name()).map(ReplicaStatus::inSync).orElse(List.of()).size();
    }

    private String describeFailing(
            String prefix,
            ClusterStatus status,
            BiPredicate<ClusterStatus, ClusterPlan.Group> condition) {
        List<ClusterStatus> sites = plan.sites().names().stream().map(status::ofSite).toList();
        String groups =
                plan.placement().stream()
                        .filter(group ->
                                !sites.stream().allMatch(site -> condition.test(site, group)))
                        .map(ClusterPlan.Group::name)
                        .collect(Collectors.joining(", "));
        return groups.isEmpty() ? "" : prefix + groups;
    }
}
