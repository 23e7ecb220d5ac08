package io.waystation.controller;

import java.util.Optional;

/**
 * Reads this node's voter without a leader. A service on every node of a cluster. Thread-safe and
 * non-blocking.
 */
public interface LocalVoterState {
    /** Returns the applied state, which can be stale; empty without a running voter with data. */
    Optional<ControllerState> applied();
}
