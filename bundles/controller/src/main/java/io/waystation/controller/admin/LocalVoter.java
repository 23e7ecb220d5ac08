package io.waystation.controller.admin;

/**
 * Reports the status of this node's voter. The service exists on every cluster node. Thread-safe.
 */
public interface LocalVoter {
    /**
     * Returns whether this node runs a controller voter. Returns false if the voter has stopped
     * after an error.
     */
    boolean isRunning();
}
