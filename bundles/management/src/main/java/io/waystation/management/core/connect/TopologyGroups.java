package io.waystation.management.core.connect;

import io.waystation.spi.GroupName;
import io.waystation.spi.topology.ClusterTopology;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The broker groups that must exist. Unlike the name servers, it includes those whose replicas are
 * all down. Thread-safe; all methods but {@link #names} block.
 */
public record TopologyGroups(ClusterTopology topology, Cluster cluster) {

    /** Returns the groups in this node's copy of the topology; none on a standalone node. */
    public List<String> names() {
        return topology.current().groups().keySet().stream().map(GroupName::value).toList();
    }

    /** Returns the groups of the topology and those that the name servers list, sorted. */
    public Set<String> all() {
        Set<String> all = new TreeSet<>(cluster.admin().cluster().brokers().keySet());
        all.addAll(names());
        return all;
    }

    /**
     * Checks that every broker group has a master, because only masters list their topics.
     *
     * @throws io.waystation.client.WaystationException UNAVAILABLE, naming a group that has none
     */
    public void requireMasters() {
        all().forEach(cluster.admin()::topicsOf);
    }

    /** Does the check of {@link #requireMasters} for one broker group, if that group exists. */
    public void requireMaster(String brokerGroup) {
        if (all().contains(brokerGroup)) {
            cluster.admin().topicsOf(brokerGroup);
        }
    }
}
