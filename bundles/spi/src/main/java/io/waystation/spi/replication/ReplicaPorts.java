package io.waystation.spi.replication;

import io.waystation.spi.mastership.Mastership;

/**
 * The services through which a replica communicates with the rest of the cluster.
 *
 * @param options this node's settings for the group; the controller's options override them
 * @param transport connects to the group's other replicas
 * @param mastership connects to the controller
 */
public record ReplicaPorts(
        GroupOptions options,
        ReplicaTransport transport,
        Mastership mastership,
        Quarantine quarantine) {

    /** Returns a copy with another controller interface. */
    public ReplicaPorts with(Mastership other) {
        return new ReplicaPorts(options, transport, other, quarantine);
    }
}
