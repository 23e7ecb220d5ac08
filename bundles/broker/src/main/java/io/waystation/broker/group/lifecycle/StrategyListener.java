package io.waystation.broker.group.lifecycle;

import io.waystation.spi.replication.ReplicationStrategy;

import org.jspecify.annotations.Nullable;

/**
 * Supplies the replication strategies installed on this node to a group, and is notified when the
 * group changes its strategy. Called on the group's executor; implementations must not block or
 * throw.
 */
public interface StrategyListener {
    /**
     * Returns the strategy with the given name, or null if it is not installed on this node. An
     * empty name selects the default from the node's settings.
     */
    default @Nullable ReplicationStrategy strategy(String name) {
        return null;
    }

    /** Returns whether the given replica id identifies this replica's data. */
    default boolean isThisReplica(String id) {
        return false;
    }

    /** Called when the group has changed its strategy. The host must attach the named strategy. */
    default void onStrategy(String name) {
        // Hosts with only one strategy can ignore this event.
    }
}
