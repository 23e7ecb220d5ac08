package io.waystation.management.core.connect;

import io.waystation.spi.GroupName;
import io.waystation.spi.topology.ClusterTopology;

import java.util.List;

/**
 * The broker groups that must exist. Unlike the name servers, it includes those whose replicas are
 * all down. Thread-safe and non-blocking.
 */
public record TopologyGroups(ClusterTopology topology) {

    /** Returns the groups in this node's copy of the topology; none on a standalone node. */
    public List<String> names() {
        return topology.current().groups().keySet().stream().map(GroupName::value).toList();
    }
}
