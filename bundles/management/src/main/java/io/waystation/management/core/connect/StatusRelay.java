package io.waystation.management.core.connect;

import io.waystation.internal.status.BrokerStatus;

/**
 * Reads a replica's status from its node when its client port does not respond, so that a closed
 * port is not mistaken for a missing replica. Thread-safe.
 */
public interface StatusRelay {

    /** Returns whether the probes have found a port unreachable. Never blocks. */
    boolean isClosed(String group, String address);

    /**
     * Returns a replica's status; {@link BrokerStatus#NONE} if it does not run. Blocks for 2 s at
     * most.
     */
    BrokerStatus status(String group, String address);
}
