package io.waystation.internal.access;

/**
 * The observed state of a protocol plugin's port on one node.
 *
 * @param address the {@code host:port} that the node listens on, or would listen on
 * @param connections the number of open connections
 */
public record ClientPort(String protocol, State state, String address, int connections) {
    /** Whether the port is open, and why not. Later releases may add states. */
    public enum State {
        LISTENING,
        /** The node is opening the port. */
        STARTING,
        /** The operator has not enabled the protocol. */
        DISABLED,

        /** The node or its site is cut off, so its clients should use another node. */
        ISOLATED,
        /** The port cannot be opened. An alarm gives the cause, and the node keeps trying. */
        FAILED
    }
}
