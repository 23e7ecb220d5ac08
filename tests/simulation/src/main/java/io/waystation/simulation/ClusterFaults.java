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
     * Returns the replication strategy that every node uses. Override this method to wrap the given
     * strategy in a faulty one.
     */
    default ReplicationStrategy around(ReplicationStrategy strategy) {
        return strategy;
    }

    /**
     * Applies a command to the controller's state. Override this method to inject a bug into the
     * controller.
     */
    default ControllerState.Outcome apply(ControllerState state, ControllerCommand command) {
        return state.apply(command);
    }

    /**
     * Returns the rule with which a node computes when its master lease expires. The node keeps the
     * rule until it restarts.
     */
    default LeaseRule leases() {
        return LeaseRule.REAL;
    }
}
