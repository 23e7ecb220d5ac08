package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.NativeLibraries;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.store.RestoreLog;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.RestorePoint;
import io.waystation.store.lmdb.env.Directories;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes a restore that was requested while the node was running. A restore requires closed
 * stores, so it runs at the next start and is repeated if it is interrupted.
 *
 * <p>The request is the file {@code data/restore}, whose {@code folder} property is the backup
 * directory. After the restore, the file is renamed to {@code data/restore.done}. If the restore
 * failed and left the data unchanged, a {@code failure} property is added.
 */
final class PendingRestore {

    private static final Logger LOG = LoggerFactory.getLogger(PendingRestore.class);
    private static final String DIRECTORY_KEY = "folder";

    private PendingRestore() {}

    static void runIfRequested(Home home, Settings settings) throws IOException {
        new ClusterRestore(home).requireComplete();
        new RestoreSwitch(home).runIfDecided();
        ClusterRecovery.requireComplete(home);
        Path request = home.data().resolve("restore");
        if (!Files.exists(request)) {
            return;
        }
        List<String> outcome = new ArrayList<>(Files.readAllLines(request));
        try {
            for (SettingsFile.Entry entry : SettingsFile.read(request).entries()) {
                if (entry.key().equals(DIRECTORY_KEY)) {
                    restore(new Restore(home, settings), Path.of(entry.value()));
                }
            }
        } catch (StartException e) {
            LOG.error("Restore failed; the data is unchanged: {}", e.getMessage());
            String reason = String.valueOf(e.getMessage());
            outcome.add("failure = " + String.join(" ", reason.lines().toList()));
        }
        DurableFiles.replace(request, String.join("\n", outcome) + "\n");
        DurableFiles.move(request, request.resolveSibling("restore.done"));
    }

    private static void restore(Restore restore, Path directory) {
        List<Backup> backups = restore.select(StoredBackups.read(directory));
        LOG.info("Restoring from {}", directory);
        boolean unused =
                StoredBackups.reportingErrors(
                        () -> {
                            NativeLibraries.chooseDirectory(restore.home().container());
                            try {
                                backups.forEach(Backup::verify);
                                restore.run(
                                        backups.stream().map(RestorePoint::endOf).toList(),
                                        restore.defaultOffsetGap(),
                                        null);
                            } finally {
                                NativeLibraries.cleanUp();
                            }
                            return true;
                        });
    }

    /** Returns whether the broker has yet to replay a restored log, which can take hours. */
    static boolean isReplayDue(Home home) {
        return Directories.list(home.groups()).stream().map(RestoreLog::in).anyMatch(Files::exists);
    }
}
