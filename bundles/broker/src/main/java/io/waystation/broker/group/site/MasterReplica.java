package io.waystation.broker.group.site;

import io.waystation.spi.replication.Replica;

/** A replica as the local writers of one mastership use it. Confined to the group's executor. */
public interface MasterReplica extends Replica {
    /** Returns how long the next batch should wait for the mirror site; usually 0. */
    long delayNs();

    /** Returns the epoch id for the next record, or 0 while the log must not have a lineage. */
    long epochId();
}
