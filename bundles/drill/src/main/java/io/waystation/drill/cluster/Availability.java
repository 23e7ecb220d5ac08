package io.waystation.drill.cluster;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Judges whether the groups of a cluster can be used.
 *
 * @param plan what there should be
 */
record Availability(ClusterPlan plan) {

    /** Replicas in sync without which a master refuses writes, as shipped. */
    private static final int IN_SYNC_MIN = 2;

    /** Groups without a master that takes messages, in words; empty: there are none. */
    String missing(ClusterStatus status) {
        return those(
                "no writable master: ",
                status,
                (site, group) ->
                        inSync(site, group) >= Math.min(IN_SYNC_MIN, group.nodes().size()));
    }

    /** Groups that lack a replica in sync, in words; empty: there are none. */
    String notInSync(ClusterStatus status) {
        return those(
                "not in sync: ",
                status,
                (site, group) ->
                        inSync(site, group) >= group.nodes().size()
                                && site.replicas(group.name()).stream()
                                        .noneMatch(ReplicaStatus::isDown));
    }

    private static int inSync(ClusterStatus status, ClusterPlan.Group group) {
        return status.master(group.name()).map(ReplicaStatus::inSync).orElse(List.of()).size();
    }

    private String those(
            String what, ClusterStatus status, BiPredicate<ClusterStatus, ClusterPlan.Group> fine) {
        List<ClusterStatus> sites = plan.sites().names().stream().map(status::ofSite).toList();
        String groups =
                plan.placement().stream()
                        .filter(group -> !sites.stream().allMatch(site -> fine.test(site, group)))
                        .map(ClusterPlan.Group::name)
                        .collect(Collectors.joining(", "));
        return groups.isEmpty() ? "" : what + groups;
    }
}
