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
     * Returns the lineage epoch id for the next record, or 0 if lineage tracking is not enabled at
     * all sites yet.
     */
    long epochId();
}
