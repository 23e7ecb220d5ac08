package io.waystation.replication.masterslave;

import io.waystation.spi.NodeId;

/** The current role of a replica: master or slave. Confined to the group's executor. */
interface Role {

    void start();

    void receive(NodeId from, Message message);

    void disconnected(NodeId peer);

    /** Called when the durable index of this replica's log has advanced. */
    void onDurable();

    /** Called periodically; see {@link Ticker}. */
    void tick();

    /** Returns whether nothing is urgent until the next write, message or decision. */
    boolean isIdle();

    /** Ends this role. It must have no further effects afterwards. */
    void leave();
}
