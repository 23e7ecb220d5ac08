package io.waystation.spi.replication;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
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

    /** The services of a standalone group, which has no peers and no controller. */
    public static final ReplicaPorts ALONE =
            new ReplicaPorts(
                    GroupOptions.DEFAULT,
                    (to, message) -> false,
                    Mastership.NONE,
                    (term, tail) -> {
                        throw new WaystationException(
                                Category.ERROR, "A single-replica group cannot follow another log");
                    });

    /** Returns a copy with another controller interface. */
    public ReplicaPorts with(Mastership other) {
        return new ReplicaPorts(options, transport, other, quarantine);
    }
}
