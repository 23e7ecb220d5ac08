package io.waystation.simulation;

import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.store.GroupStore;

/**
 * Injects deliberate bugs into a simulation run, so that tests can verify that the invariant checks
 * detect them.
 */
public interface Faults {
    /** Injects no bugs. */
    Faults NONE = new Faults() {};

    /**
     * Returns whether each applied frame is compared with the committed log. If not, other checkers
     * must detect frames that are applied too early.
     */
    default boolean checksApplied() {
        return true;
    }

    /**
     * Returns the store that the engine uses. Override it to wrap the given store in a faulty one.
     */
    default GroupStore around(GroupStore store) {
        return store;
    }

    /**
     * Returns the listener that passes group events to the POP consumers. Override it to wrap the
     * given listener in a faulty one.
     */
    default Incarnation.Listener around(Incarnation.Listener listener) {
        return listener;
    }

    /**
     * Returns the strategy that the engine uses. Override it to wrap the given strategy in a faulty
     * one.
     *
     * @param store the engine's store
     */
    default ReplicationStrategy around(ReplicationStrategy strategy, GroupStore store) {
        return strategy;
    }
}
