package io.waystation.bridge.run;

import io.waystation.bridge.config.Bridge;
import io.waystation.spi.text.Text;

/**
 * A bridge and what was last observed of it. A count of -1 is unknown.
 *
 * @param node the node that runs it; empty if none is known to
 * @param depth the messages that wait at its source; a lower bound for an inbound bridge
 * @param scheduled those among them that are not due yet
 * @param queues the number of queues that its pattern matches; 1 without a pattern
 * @param rate messages per second
 * @param moved the messages moved since this node took the bridge over
 * @param setAside the messages that could not be moved
 * @param problem the cause and the remedy; empty if there is no problem
 */
public record BridgeStatus(
        Bridge bridge,
        State state,
        String node,
        long depth,
        long scheduled,
        long queues,
        double rate,
        long moved,
        long setAside,
        Text problem) {

    /** What a bridge is doing. */
    public enum State {
        STARTING,
        RUNNING,
        /** It forwards only replies. */
        PAUSED,
        /** It is connected, but its target takes no messages. */
        BLOCKED,
        /** It is not connected, and keeps trying. */
        FAILED,
        /** This site is the mirror. */
        STANDBY,
        /** The master of the JMS home group does not report on it. */
        UNKNOWN,
        /** It came with a copy of another cluster's data, and waits for an administrator. */
        STOPPED
    }

    static BridgeStatus unmeasured(Bridge bridge, State state, Text problem) {
        return new BridgeStatus(bridge, state, "", -1, -1, -1, 0, -1, -1, problem);
    }
}
