package io.waystation.controller;

/** The state of this node's voter. A service on every node of a cluster. Thread-safe. */
public interface LocalVoter {
    /** Returns false if this node has no voter, or if it has stopped after an error. */
    boolean isRunning();
}
