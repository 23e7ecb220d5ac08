package io.waystation.controller.admin;

import io.waystation.controller.ControllerState;

import java.util.Optional;

/**
 * Reads the state of this node's voter, even if the controller has no leader. The service exists on
 * every cluster node. Thread-safe and non-blocking.
 */
public interface LocalVoterState {
    /**
     * Returns the applied state, which can be stale, or empty if this node has no running voter
     * with data.
     */
    Optional<ControllerState> applied();
}
