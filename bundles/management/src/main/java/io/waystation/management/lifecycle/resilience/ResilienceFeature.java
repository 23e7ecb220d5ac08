package io.waystation.management.lifecycle.resilience;

import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.OperationsFeature;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.monitoring.alert.NodeAlarms;
import io.waystation.management.monitoring.probe.NodeProbes;

import java.util.List;

/** The cluster check and its repairs. */
public final class ResilienceFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Resilience.class);
    }

    @Override
    public void start(NodeServices node) {
        node.get(OperationLedger.class)
                .define(
                        OperationType.REPAIR,
                        new RepairJob(OperationsFeature.onBehalf(node, RepairSteps.class)));
        node.add(
                new LayoutReader(
                        node.get(Cluster.class),
                        node.get(GroupReader.class),
                        node.get(NodeCalls.class),
                        node.get(LocalNode.class),
                        node.get(NodeAlarms.class),
                        node.get(NodeProbes.class)));
    }
}
