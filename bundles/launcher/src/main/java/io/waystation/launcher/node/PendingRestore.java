package io.waystation.launcher.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.RestoreLog;
import io.waystation.internal.store.StagedRestore;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.NativeLibraries;
import io.waystation.store.lmdb.env.Directories;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Executes a restore that was requested while the node was running. A restore requires closed
 * stores, so it runs at the next start and is repeated if it is interrupted.
 *
 * <p>The request is the file {@code data/restore}, whose {@code folder} property is the backup
 * directory, and whose {@code backup} property may choose a backup in it. After the restore, the
 * file is renamed to {@code data/restore.done}. If the restore failed and left the data unchanged,
 * a {@code failure} property is added.
 */
final class PendingRestore {

    static final String REQUEST = "restore";

    private static final Logger LOG = LoggerFactory.getLogger(PendingRestore.class);

    private PendingRestore() {}

    static void runIfRequested(Home home, Settings settings) throws IOException {
        RestoreSwitch installer = new RestoreSwitch(home);
        installer.runIfDecided();
        installer.requireNone();
        ClusterRecovery.requireComplete(home);
        Path request = home.data().resolve(REQUEST);
        if (!Files.exists(request)) {
            return;
        }
        List<String> outcome = new ArrayList<>(Files.readAllLines(request));
        try {
            restore(new Restore(home, settings), SettingsFile.values(request));
        } catch (StartException e) {
            if (Files.exists(new StagedRestore(home.data()).decided())) {
                throw e;
            }
            LOG.error("Restore failed; the data is unchanged: {}", e.getMessage());
            String reason = String.valueOf(e.getMessage());
            outcome.add("failure = " + String.join(" ", reason.lines().toList()));
        }
        DurableFiles.replace(
                request.resolveSibling("restore.done"), String.join("\n", outcome) + "\n");
        DurableFiles.delete(request);
    }

    private static void restore(Restore restore, Map<String, String> request) {
        Path container = restore.home().container();
        new StoredBackups(
                        request.getOrDefault("folder", ""),
                        Map.of(),
                        request.getOrDefault("backup", ""),
                        container)
                .read(source -> {
                    LOG.info("Restoring from {}", source.id());
                    NativeLibraries.chooseDirectory(container);
                    try {
                        List<Restore.Verified> _ = restore.run(source, null, null, null);
                    } finally {
                        NativeLibraries.cleanUp();
                    }
                });
    }

    /** Returns whether the broker has yet to replay a restored log, which can take hours. */
    static boolean isReplayDue(Home home) {
        return Directories.list(home.groups()).stream().map(RestoreLog::in).anyMatch(Files::exists);
    }
}
