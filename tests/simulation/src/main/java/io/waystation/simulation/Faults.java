package io.waystation.simulation;

import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.spi.store.GroupStore;

/** Deliberate bugs for a simulation run, which verify that the checkers detect them. */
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

    /** Returns the store that the engine uses instead of the correct one. */
    default GroupStore around(GroupStore store) {
        return store;
    }

    /**
     * Returns the listener that passes group events to the POP consumers instead of the correct
     * one.
     */
    default Incarnation.Listener around(Incarnation.Listener listener) {
        return listener;
    }

    /**
     * Returns the strategy that the engine uses instead of the correct one.
     *
     * @param store the engine's store
     */
    default ReplicationStrategy around(ReplicationStrategy strategy, GroupStore store) {
        return strategy;
    }
}
