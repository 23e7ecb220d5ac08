package io.waystation.broker.remoting;

import io.waystation.broker.group.GroupSetup.Pending;
import io.waystation.broker.group.GroupSetup.Retention;
import io.waystation.broker.group.GroupSetup.Topics;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a broker is told by its configuration.
 *
 * @param bind where its port is opened; port 0 = choose one
 * @param advertisedHost name or address that clients are given
 * @param folder of the group's store
 * @param strategy name of the group's replication strategy
 * @param topology the group's place in the cluster
 */
public record BrokerOptions(
        NodeId node,
        String zone,
        String cluster,
        GroupName group,
        InetSocketAddress bind,
        String advertisedHost,
        Path folder,
        String strategy,
        Replicas replicas,
        Topics topics,
        Retention retention,
        Pending pending,
        GroupTopology topology) {
    /** Creates the options of a cluster's only group. */
    public BrokerOptions(
            NodeId node,
            String zone,
            String cluster,
            GroupName group,
            InetSocketAddress bind,
            String advertisedHost,
            Path folder,
            String strategy,
            Replicas replicas,
            Topics topics,
            Retention retention,
            Pending pending) {
        this(
                node,
                zone,
                cluster,
                group,
                bind,
                advertisedHost,
                folder,
                strategy,
                replicas,
                topics,
                retention,
                pending,
                () -> List.of(group));
    }

    public BrokerOptions {
        Check.input(
                replicas.isAlone() || replicas.members.contains(node),
                "node %s has no replica of group %s",
                node,
                group);
    }

    /**
     * The group's replicas.
     *
     * @param members nodes that have one, the preferred master first; the same on each. None: there
     *     is this one, and nobody to agree with
     * @param slaveId the broker id under which clients know this replica while it is a slave: from
     *     1, another one for each node
     * @param options for the strategy
     * @param quarantineBytesMax of tails that this one had to cut off
     * @param forcesToDevice whether its store does before it calls anything durable
     */
    public record Replicas(
            List<NodeId> members,
            long slaveId,
            GroupOptions options,
            long quarantineBytesMax,
            boolean forcesToDevice) {
        /** The broker id under which clients know the master. */
        public static final long MASTER_ID = 0;

        public static final Replicas ALONE =
                new Replicas(List.of(), 1, GroupOptions.DEFAULT, 0, true);

        public Replicas {
            members = List.copyOf(members);
        }

        public boolean isAlone() {
            return members.isEmpty();
        }
    }

    /**
     * What the node's settings say of the group, by the names of the configuration document.
     *
     * @param now strategy that writes the group's log
     */
    public Map<String, String> ownOptions(String now) {
        Map<String, String> own = new TreeMap<>(replicas.options.asMap());
        own.putAll(retention.asMap());
        own.put(GroupOptions.STRATEGY, now);
        return own;
    }

    /** Returns these options with the topology's current members, if this node is one of them. */
    public BrokerOptions withCurrentMembers() {
        List<NodeId> current = topology.members();
        if (replicas.isAlone() || !current.contains(node)) {
            return this;
        }
        Replicas changed =
                new Replicas(
                        current,
                        replicas.slaveId,
                        replicas.options,
                        replicas.quarantineBytesMax,
                        replicas.forcesToDevice);
        return new BrokerOptions(
                node,
                zone,
                cluster,
                group,
                bind,
                advertisedHost,
                folder,
                strategy,
                changed,
                topics,
                retention,
                pending,
                topology);
    }

    /** All nodes that have a replica of the group. */
    public List<NodeId> members() {
        return replicas.isAlone() ? List.of(node) : replicas.members;
    }
}
