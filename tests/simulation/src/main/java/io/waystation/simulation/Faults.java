package io.waystation.simulation;

import io.waystation.internal.store.GroupStore;
import io.waystation.spi.replication.ReplicationStrategy;

/**
 * Injects deliberate bugs into a simulation run, so that tests can verify that the invariant checks
 * detect them.
 */
public interface Faults {
    /** Injects no bugs. */
    Faults NONE = new Faults() {};

    /**
     * Returns whether the simulation compares each log frame that the engine applies with the
     * committed log. If false, other checkers must detect frames that are applied before their
     * commit.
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
     * Returns the listener that passes broker group events to the POP consumers. Override this
     * method to wrap the given listener in a faulty one.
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
