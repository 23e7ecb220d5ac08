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
import io.waystation.store.lmdb.env.Folders;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A restore that was asked for while the node ran: it takes a closed store, so it is carried out by
 * the next start, again if that is cut short. {@code data/restore} says by {@code folder = …} where
 * the backup is. Afterwards it is {@code data/restore.done}, with {@code failure = …} when the data
 * is still as it was.
 */
final class PendingRestore {

    private static final Logger LOG = LoggerFactory.getLogger(PendingRestore.class);
    private static final String FOLDER = "folder";

    private PendingRestore() {}

    static void carryOut(Home home, Settings settings) throws IOException {
        new ClusterRestore(home).requireComplete();
        ClusterRecovery.requireComplete(home);
        Path order = home.data().resolve("restore");
        if (!Files.exists(order)) {
            return;
        }
        List<String> outcome = new ArrayList<>(Files.readAllLines(order));
        try {
            for (SettingsFile.Entry entry : SettingsFile.read(order).entries()) {
                if (entry.key().equals(FOLDER)) {
                    restore(new Restore(home, settings), Path.of(entry.value()));
                }
            }
        } catch (StartException e) {
            LOG.error("Restore failed; the data is unchanged: {}", e.getMessage());
            String why = String.valueOf(e.getMessage());
            outcome.add("failure = " + String.join(" ", why.lines().toList()));
        }
        DurableFiles.replace(order, String.join("\n", outcome) + "\n");
        DurableFiles.move(order, order.resolveSibling("restore.done"));
    }

    private static void restore(Restore restore, Path folder) {
        List<Backup> backups = restore.select(StoredBackups.read(folder));
        LOG.info("Restoring from {}", folder);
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
        return Folders.list(home.groups()).stream().map(RestoreLog::in).anyMatch(Files::exists);
    }
}
