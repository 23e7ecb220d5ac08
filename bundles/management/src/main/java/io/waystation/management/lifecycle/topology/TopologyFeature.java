package io.waystation.management.lifecycle.topology;

import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.cluster.plugin.InstalledStrategies;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.OperationsFeature;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.LocalSettings;

import java.util.List;

/** Adding and removing nodes and broker groups. */
public final class TopologyFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(GroupLifecycle.class, NodeLifecycle.class, ClusterSpread.class);
    }

    @Override
    public void start(NodeServices node) {
        new NodeAgent(node.get(LocalSettings.class), node.get(InstalledStrategies.class))
                .serve(node.get(NodeCalls.class));
        OperationLedger operations = node.get(OperationLedger.class);
        ClusterTopology topology = node.get(ClusterTopology.class);
        operations.define(
                OperationType.DECOMMISSION,
                new DecommissionJob(topology, node.get(Controller.class)));
        operations.define(
                OperationType.GROUP_DELETION,
                new DeletionJob(topology, OperationsFeature.onBehalf(node, GroupLifecycle.class)));
    }
}
