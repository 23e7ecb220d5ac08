package io.waystation.management.lifecycle.topology;

import io.waystation.controller.KeyValues;
import io.waystation.controller.TopologyChange;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ManagementException;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.Status;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.Optional;

/** Holds the locks of a decommission, which the controller leader drives, until it has ended. */
record DecommissionJob(ClusterTopology topology, Controller controller) implements Job {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Override
    public Status run(Execution execution) {
        NodeId node = new NodeId(execution.operation().subject());
        while (true) {
            try {
                // This node's copy of the topology may not show the decommission yet.
                Topology current =
                        controller
                                .view()
                                .orElseThrow(Controller::standaloneError)
                                .state()
                                .topology();
                if (current.removedNodes().contains(node)) {
                    return Status.DONE;
                }
                if (!current.leavingNodes().contains(node)) {
                    return Status.cancelled(
                            Text.of("DECOMMISSION_KEPT", "The node stays in the cluster"));
                }
                execution.report(
                        Text.of("DECOMMISSION_MOVING", "Moving the node's replicas and vote"));
            } catch (ManagementException noLeader) {
                execution.report(noLeader.text());
            }
            execution.pause(INTERVAL);
        }
    }

    @Override
    public Optional<Status> observe(Operation operation, String input, KeyValues shared) {
        return Optional.of(Status.DONE)
                .filter(_ ->
                        topology.current()
                                .removedNodes()
                                .contains(new NodeId(operation.subject())));
    }

    @Override
    public void cancel(Operation operation, String user) {
        controller.changeTopology(
                user, new TopologyChange.CancelDecommission(new NodeId(operation.subject())));
    }
}
