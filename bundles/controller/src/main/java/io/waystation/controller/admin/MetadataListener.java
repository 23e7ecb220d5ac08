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
     * Applies the latest snapshot. It is called after each response of the controller leader, even
     * if nothing has changed, so it must be idempotent and cheap in that case. Versions never
     * decrease, but a slow listener skips some. If it throws, it is called again after the next
     * poll, with or without a leader.
     */
    void onSnapshot(MetadataSnapshot snapshot);

    /**
     * Reports that no leader has responded for longer than an ordinary election takes. It is
     * repeated until one responds.
     */
    default void onNoLeader() {}
}
