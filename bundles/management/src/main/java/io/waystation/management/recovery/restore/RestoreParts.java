package io.waystation.management.recovery.restore;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupRestores;
import io.waystation.internal.store.BackupTopics;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.ControllerSeeds;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.RestartCoordinator;
import io.waystation.management.cluster.plugin.InstalledStrategies;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.operation.OperationLedger;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.recovery.backup.repository.BackupCatalog;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.transfer.Attachments;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The services of one node that a restore uses.
 *
 * @param data the node's data directory
 * @param configuredTarget returns the target of the cluster's backup schedule, if it has one
 */
public record RestoreParts(
        LocalSettings settings,
        InstalledStrategies strategies,
        Stores stores,
        NodeTransport transport,
        ClusterTopology topology,
        SiteConfigurations sites,
        NodeCalls calls,
        KeyValueCache shared,
        GroupReader groups,
        ActionGuard guard,
        RestartCoordinator restarts,
        OperationLedger operations,
        Attachments attachments,
        Supplier<Optional<BackupTarget>> configuredTarget,
        String clusterName,
        boolean isStandalone,
        Path data) {
    /** The services of the broker and the controller, which may start later than management. */
    record Stores(
            Dynamic<BackupArchive> archive,
            Dynamic<BackupRestores> restores,
            Dynamic<BackupTopics> topics,
            Dynamic<ControllerSeeds> seeds) {}

    String self() {
        return transport.self().value();
    }

    List<String> nodes() {
        return transport.nodes().stream().map(NodeId::value).sorted().toList();
    }

    /** Returns whether this site is paired with another, or does not know yet. */
    boolean isPaired() {
        SiteConfiguration site = sites.current();
        return site.isPaired() || !site.isKnown();
    }

    /** Returns the given target, or else the schedule's. */
    BackupTarget target(@Nullable BackupTarget target) {
        return Optional.ofNullable(target)
                .or(configuredTarget)
                .orElseThrow(() ->
                        Reason.INVALID.because(
                                "RESTORE_LOCATION_REQUIRED",
                                "This cluster has no backup schedule; give the location of"
                                        + " the backups"));
    }

    BackupCatalog catalog(BackupTarget target) {
        return new BackupCatalog(target, Outbound.in(shared.current()), require(stores.archive));
    }

    <T> T require(Dynamic<T> service) {
        return service.find()
                .orElseThrow(() ->
                        Reason.FAILED.because(
                                "RESTORE_NODE_STARTING",
                                "Node {0} is still starting; retry in a minute",
                                self()));
    }
}
