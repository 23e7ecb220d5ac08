package io.waystation.spi.cluster;

import java.util.List;

/**
 * The feature levels of a cluster, as one node sees them.
 *
 * @param clusterId empty at level 1
 * @param featureLevel the level that is active on the reporting node
 * @param supportedLevel the highest level of the reporting node's release
 * @param nodes all known nodes, ordered by id
 * @param blockers the reasons why the upgrade cannot be finalized now; empty if it can
 */
public record UpgradeStatus(
        String clusterId,
        int featureLevel,
        int supportedLevel,
        List<NodeLevels> nodes,
        List<String> blockers) {

    public UpgradeStatus {
        nodes = List.copyOf(nodes);
        blockers = List.copyOf(blockers);
    }

    /** The levels of one node. Both are 0, and the cluster id is empty, if it is unreachable. */
    public record NodeLevels(
            String node,
            boolean reachable,
            int featureLevel,
            int supportedLevel,
            String clusterId) {}
}
