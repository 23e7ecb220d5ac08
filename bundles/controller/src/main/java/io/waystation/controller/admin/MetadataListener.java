package io.waystation.controller.admin;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives snapshots of the controller's state on one node. Calls to one listener never overlap,
 * and may block without delaying other listeners. A callback must not call methods of the
 * listener's own subscription.
 */
@ConsumerType
@FunctionalInterface
public interface MetadataListener {

    /**
     * Applies the latest snapshot of the controller's state. It is called after each response of
     * the controller leader, even if nothing has changed, so it must be idempotent and cheap in
     * that case. Snapshot versions never decrease, but a slow listener skips some. If this method
     * throws, it is called again after the next poll, even if no leader responds to that poll.
     */
    void onSnapshot(MetadataSnapshot snapshot);

    /**
     * Called when no controller leader has responded for longer than an ordinary leader election
     * takes. The call is repeated until a leader responds.
     */
    default void onNoLeader() {}
}
