package io.waystation.simulation;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.simulation.controller.LeaseRule;
import io.waystation.spi.replication.ReplicationStrategy;

/**
 * Injects deliberate bugs into a cluster simulation, so that tests can verify that the invariant
 * checks detect them.
 */
public interface ClusterFaults {
    /** Injects no bugs. */
    ClusterFaults NONE = new ClusterFaults() {};

    /**
     * Returns the strategy that every node uses. Override it to wrap the given strategy in a faulty
     * one.
     */
    default ReplicationStrategy around(ReplicationStrategy strategy) {
        return strategy;
    }

    /** Applies a command to the controller's state. */
    default ControllerState.Outcome apply(ControllerState state, ControllerCommand command) {
        return state.apply(command);
    }

    /** Returns the rule that a node uses to compute its lease expiry until it next restarts. */
    default LeaseRule leases() {
        return LeaseRule.REAL;
    }
}
