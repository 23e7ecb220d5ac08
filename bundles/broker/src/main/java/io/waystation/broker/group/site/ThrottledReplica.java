package io.waystation.broker.group.site;

import io.waystation.spi.replication.Replica;

/**
 * A replica that slows its writers down while the mirror site is behind. Confined to the group's
 * executor.
 */
public interface ThrottledReplica extends Replica {
    /** Returns how long the next batch should wait before it is proposed; usually 0. */
    long delayNs();
}
