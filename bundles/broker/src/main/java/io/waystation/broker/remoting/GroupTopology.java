package io.waystation.broker.remoting;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * Provides a replica with the current cluster topology: the broker groups, the nodes of its own
 * group, and the ports. Thread-safe and non-blocking.
 */
public interface GroupTopology {
    /**
     * Returns all broker groups, starting with the JMS home group, which stores all JMS state. The
     * list is empty until the controller has chosen the home group.
     */
    List<GroupName> clusterGroups();

    /**
     * Returns the nodes that currently host a replica of this group. The list is empty if the
     * topology does not define the group.
     */
    default List<NodeId> members() {
        return List.of();
    }

    /** Returns the groups that have several replicas and are not being deleted. */
    default List<GroupName> replicatedGroups() {
        return List.of();
    }

    /** Returns whether the group refuses new messages because it is about to be deleted. */
    default boolean isDraining() {
        return false;
    }

    /** Maps the replica's listening port to the port that is advertised to clients. */
    default int advertisedPort(int listeningPort) {
        return listeningPort;
    }

    /**
     * Returns the unresolved address at which external clients reach a listening port, if they can.
     */
    default Optional<InetSocketAddress> externalAddress(int listeningPort) {
        return Optional.empty();
    }

    /** Returns whether a port is configured for a service or a broker group on this host. */
    default boolean isReserved(int port) {
        return false;
    }

    /**
     * Returns whether the replica may also listen on the VIP port, which is its main port minus 2.
     */
    default boolean servesVipChannel() {
        return false;
    }
}
