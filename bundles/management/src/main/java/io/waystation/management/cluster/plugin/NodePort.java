package io.waystation.management.cluster.plugin;

import io.waystation.internal.access.ClientPort;

/**
 * A protocol plugin's port on a node, or the reason why none is listed for that node.
 *
 * @param protocol empty in the states {@code NONE} and {@code UNKNOWN}, as is the address
 * @param connections the number of open connections; -1 if unknown
 */
public record NodePort(String node, String protocol, State state, String address, int connections) {
    /** The values of {@link ClientPort.State}, and two for a node without a listed port. */
    public enum State {
        LISTENING,
        STARTING,
        DISABLED,
        ISOLATED,
        FAILED,
        /** The node runs no protocol plugin, or lacks the name server role. */
        NONE,
        /** The node did not respond. */
        UNKNOWN
    }

    static NodePort of(String node, ClientPort port) {
        State state =
                switch (port.state()) {
                    case LISTENING -> State.LISTENING;
                    case STARTING -> State.STARTING;
                    case DISABLED -> State.DISABLED;

                    case ISOLATED -> State.ISOLATED;
                    case FAILED -> State.FAILED;
                };
        return new NodePort(node, port.protocol(), state, port.address(), port.connections());
    }
}
