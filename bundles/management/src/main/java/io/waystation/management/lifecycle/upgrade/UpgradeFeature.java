package io.waystation.management.lifecycle.upgrade;

import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.lifecycle.resilience.LayoutReader;

import java.util.List;

/** Rolling restarts and the finalization of an upgrade. */
public final class UpgradeFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(Upgrades.class, RollingUpgrades.class);
    }

    @Override
    public void start(NodeServices node) {
        OperationRunner runner = node.get(OperationRunner.class);
        NodeReleases releases = node.get(NodeReleases.class);
        RestartJob job =
                node.add(
                        new RestartJob(
                                runner,
                                releases,
                                node.get(LayoutReader.class),
                                node.get(RestartCoordinator.class)));
        runner.ledger().define(OperationType.ROLLING_RESTART, job);
        releases.report(job::progress);
    }
}
