package io.waystation.controller.protocol;

import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.spi.NodeId;

/** The network and the clocks that {@link NodeMastership} uses. Thread-safe. */
public interface NodePorts {

    /**
     * Sends a message to any node, including this one. The message is dropped if it cannot be sent
     * now. Never blocks.
     */
    void send(NodeId to, Message message);

    /** Returns the current reading of the monotonic clock and the boot clock. */
    Moment moment();
}
