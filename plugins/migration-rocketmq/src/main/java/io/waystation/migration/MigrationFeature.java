package io.waystation.migration;

import io.waystation.controller.KeyValues;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.operation.OperationSource;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.migration.move.MoveDriver;
import io.waystation.migration.move.MoveOperation;
import io.waystation.migration.remote.Links;
import io.waystation.migration.route.MergedRoutes;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.MigrationStore;
import io.waystation.spi.text.Text;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** The routes and background work of the RocketMQ migration. */
public final class MigrationFeature implements ManagementFeature {
    @Override
    public List<Class<?>> endpoints() {
        return List.of(Migrations.class, MigrationsApi.class);
    }

    @Override
    public void start(NodeServices node) {
        MigrationStore store = node.add(new MigrationStore(node.get(KeyValueCache.class)));
        node.onStop(store.follow());
        Links links = node.add(new Links(node.get(Cluster.class), node.get(ClusterTopology.class)));

        node.onStop(links::close);
        node.publish(RouteOverlay.class, new MergedRoutes(store, links));
        MoveDriver driver =
                new MoveDriver(store, links, node.get(Duty.class), node.get(InstantSource.class));
        node.onStarted(driver::start);
        node.onStop(driver::close);
        node.alarms(driver);

        OperationLedger ledger = node.get(OperationLedger.class);
        OperationSource moves =
                _ -> MoveOperation.of(store.current().map(Migration::topics).orElse(Map.of()));
        ledger.observe(moves);
        node.onStop(() -> ledger.forget(moves));
    }

    @Override
    public List<Text> removalObstacles(KeyValues documents) {
        return MigrationStore.STORED.isIn(documents)
                ? List.of(
                        Text.of(
                                "MIGRATION_RUNNING",
                                "A migration from RocketMQ is running. Finish or cancel it first"))
                : List.of();
    }
}
