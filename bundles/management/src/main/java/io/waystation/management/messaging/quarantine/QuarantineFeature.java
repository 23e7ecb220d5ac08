package io.waystation.management.messaging.quarantine;

import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalBroker;

import java.util.List;

/** The data that replicas have quarantined. */
public final class QuarantineFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Quarantines.class);
    }

    @Override
    public void start(NodeServices node) {
        LocalNode self = node.get(LocalNode.class);
        node.add(
                        new QuarantineAgent(
                                self.id(),
                                self.roles(),
                                node.get(Cluster.class),
                                node.get(ClusterTopology.class),
                                node.get(LocalBroker.class)))
                .serve(node.get(NodeCalls.class));
    }
}
