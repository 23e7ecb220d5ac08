package io.waystation.launcher.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.recovery.QuorumRecovery;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.NodeId;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Runs the controller's {@link QuorumRecovery} on a stopped node. The caller must hold the node's
 * lock. A rejected recovery throws {@link StartException}.
 */
public record ClusterRecovery(Home home, Settings settings) {
    static final String MARKER = "recovery.incomplete";

    private static final String IMPLEMENTATION = "io.waystation.controller.node.OfflineRecovery";
    private static final String BUNDLES = "waystation-controller|h2";

    /**
     * Computes the recovery plan, executes it unless this is a dry run, and returns it.
     *
     * @param lost the nodes whose replicas are permanently lost, or null to treat all other
     *     controller voters as lost
     */
    public QuorumRecovery.Plan run(@Nullable Set<NodeId> lost, boolean isDryRun)
            throws IOException {

        new RestoreSwitch(home).requireNone();
        QuorumRecovery.Request request =
                new QuorumRecovery.Request(
                        new NodeId(settings.text("node.id")),
                        home.data(),
                        new LmdbGroupStoreProvider(settings.values()),
                        lost,
                        settings.values(),
                        System.currentTimeMillis());
        try (OfflineBundles bundles = new OfflineBundles(ScratchDirectory.SYSTEM)) {
            QuorumRecovery recovery = bundles.create(QuorumRecovery.class, IMPLEMENTATION, BUNDLES);
            QuorumRecovery.Plan plan = recovery.preview(request);
            if (!isDryRun) {
                DurableFiles.replace(marker(home), "");
                plan = recovery.recover(request);
                OfflineAudit.append(
                        home, "RECOVER_CLUSTER", request.self().value(), "lost=" + plan.lost());
                DurableFiles.delete(marker(home));
            }
            return plan;
        }
    }

    /**
     * Fails if a recovery was interrupted, so that the node does not start on partly recovered
     * data.
     */
    static void requireComplete(Home home) {
        if (Files.exists(marker(home))) {
            throw new StartException(
                    "A recovery of "
                            + home.root()
                            + " was interrupted. Run 'waystation cluster recover --yes' again");
        }
    }

    private static Path marker(Home home) {
        return home.data().resolve(MARKER);
    }
}
