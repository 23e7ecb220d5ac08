package io.waystation.simulation;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.simulation.controller.LeaseRule;
import io.waystation.spi.replication.ReplicationStrategy;

/** Deliberate bugs for a cluster simulation, which verify that the checkers detect them. */
public interface ClusterFaults {
    /** Injects no bugs. */
    ClusterFaults NONE = new ClusterFaults() {};

    /** Returns the strategy that every node uses instead of the correct one. */
    default ReplicationStrategy around(ReplicationStrategy strategy) {
        return strategy;
    }

    /** Applies a command to the controller's state. */
    default ControllerState.Outcome apply(ControllerState state, ControllerCommand command) {
        return state.apply(command);
    }

    /** Returns the rule by which one incarnation of a node computes its lease expiry. */
    default LeaseRule leases() {
        return LeaseRule.REAL;
    }
}
