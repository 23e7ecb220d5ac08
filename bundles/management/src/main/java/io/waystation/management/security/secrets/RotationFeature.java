package io.waystation.management.security.secrets;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;

import java.util.List;

/** The rotation of the cluster secret and of the secrets key. */
public final class RotationFeature implements ManagementFeature {
    @Override
    public List<Class<?>> endpoints() {
        return List.of(Rotations.class);
    }

    @Override
    public void start(NodeServices node) {
        Job job =
                new RotationJob(
                        node.get(NodeTransport.class),
                        node.get(NodeCalls.class),
                        node.get(NodeSecrets.class),
                        node.get(KeyValueCache.class));
        OperationLedger ledger = node.get(OperationLedger.class);
        Rotations.TYPES.forEach(type -> ledger.define(type, job));
    }
}
