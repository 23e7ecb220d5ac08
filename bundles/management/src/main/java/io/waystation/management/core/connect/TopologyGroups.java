package io.waystation.management.core.connect;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.spi.GroupName;
import io.waystation.spi.topology.ClusterTopology;
import io.waystation.wire.body.BrokerData;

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

    /** Returns the groups for which the name servers list no master, sorted. */
    public List<String> withoutMaster() {
        Set<String> groups = new TreeSet<>(names());
        for (BrokerData listed : cluster.admin().cluster().brokers().values()) {
            if (cluster.admin().messagesOf(listed).isPresent()) {
                groups.remove(listed.brokerName());
            } else {
                groups.add(listed.brokerName());
            }
        }
        return List.copyOf(groups);
    }

    /**
     * Checks that a topic, consumer group or message that no master has reported does not exist.
     *
     * @throws ManagementException FAILED if a broker group has no master
     */
    public void confirmAbsent(String name) {
        List<String> groups = withoutMaster();
        if (!groups.isEmpty()) {
            throw Reason.FAILED.because(
                    "EXISTENCE_UNKNOWN",
                    "{0} was not found, but it may be in a broker group that has no master: {1}",
                    name,
                    String.join(", ", groups));
        }
    }

    /** Returns the error for a name that was not found, unless {@link #confirmAbsent} throws. */
    public ManagementException absent(Rejection notFound, String name) {
        confirmAbsent(name);
        return notFound.exception(name);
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
