package io.waystation.internal.cluster;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The feature levels of a cluster, as reported by one node.
 *
 * @param clusterId the id of the cluster; empty while the node is joining
 * @param featureLevel the level that is active on the reporting node
 * @param supportedLevel the highest level that the reporting node's release supports
 * @param nodes all known nodes, ordered by id
 * @param blockers the reasons why the upgrade cannot be finalized now; empty if it can
 */
public record UpgradeStatus(
        String clusterId,
        int featureLevel,
        int supportedLevel,
        List<NodeLevels> nodes,
        List<Text> blockers) {

    public UpgradeStatus {
        nodes = List.copyOf(nodes);
        blockers = List.copyOf(blockers);
    }

    /**
     * The active and the highest supported feature level of one node. If the node is unreachable,
     * both levels are 0 and the cluster id is empty.
     */
    public record NodeLevels(
            String node,
            boolean reachable,
            int featureLevel,
            int supportedLevel,
            String clusterId) {}
}
