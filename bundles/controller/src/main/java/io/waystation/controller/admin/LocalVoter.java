package io.waystation.controller.admin;

/**
 * Reports the status of this node's voter. The service exists on every cluster node. Thread-safe.
 */
public interface LocalVoter {
    /** Returns false if this node has no voter, or if it has stopped after an error. */
    boolean isRunning();
}
