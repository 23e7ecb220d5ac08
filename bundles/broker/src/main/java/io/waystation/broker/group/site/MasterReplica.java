package io.waystation.broker.group.site;

import io.waystation.spi.replication.Replica;

/**
 * The view of the replica that local writers use while this node is master. Confined to the group's
 * executor.
 */
public interface MasterReplica extends Replica {
    /**
     * Returns how long to delay the next batch so that a lagging mirror site can catch up; usually
     * 0.
     */
    long delayNs();

    /**
     * Returns the id that the next record carries to identify its epoch in the log's lineage
     * (history of epochs). Returns 0 if lineage tracking is not enabled at all sites yet.
     */
    long epochId();

    /** Returns whether a record that is proposed now may have to wait for the mirror site. */
    boolean isSynchronous();
}
