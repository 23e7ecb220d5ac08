package io.waystation.drill.cluster;

import io.waystation.drill.cluster.TcpRelay.Direction;

import java.util.Collection;
import java.util.Set;

/**
 * The network links between the nodes of a local cluster, which can be partitioned. Thread-safe.
 */
public interface NetworkLinks extends AutoCloseable {

    /**
     * Blocks traffic between a node and other nodes. Clients can still reach all nodes.
     *
     * @param directions {@code FORWARD} for the node's outgoing traffic, {@code BACKWARD} for its
     *     incoming traffic
     */
    void partition(String node, Collection<String> others, Set<Direction> directions);

    /** Removes all partitions. */
    void heal();

    @Override
    void close();
}
