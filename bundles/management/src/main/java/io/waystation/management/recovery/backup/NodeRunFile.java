package io.waystation.management.recovery.backup;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The most recent backup, verification and restore runs on this node, stored in {@code
 * data/backup-runs.json}. They are not in the controller, because a node backup must work without a
 * leader. Thread-safe.
 */
final class NodeRunFile {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRunFile.class);
    private static final int RUNS_MAX = 500;

    private final Path file;
    private final NavigableMap<Long, BackupRun> runs = new TreeMap<>();

    NodeRunFile(Path data) {
        file = data.resolve("backup-runs.json");
        try {
            if (Files.exists(file)) {
                for (BackupRun run : LENIENT.readValue(file.toFile(), BackupRun[].class)) {
                    runs.put(
                            run.id(),
                            run.isOver()
                                    ? run
                                    : run.failed(
                                            Text.of(
                                                    "BACKUP_RUN_INTERRUPTED",
                                                    "The node stopped before the run was complete"),
                                            run.startedMs() + run.durationMs()));
                }
            }
        } catch (IOException e) {
            LOG.warn("Cannot read {}; the list of backups starts empty: {}", file, e.getMessage());
        }
    }

    /** Returns the runs, oldest first. */
    synchronized List<BackupRun> list() {
        return List.copyOf(runs.values());
    }

    synchronized BackupRun add(BackupRun.Kind kind, String group, String directory, long nowMs) {
        BackupRun run =
                BackupRun.waiting(
                        runs.isEmpty() ? 1 : runs.lastKey() + 1, kind, group, directory, nowMs);
        update(run);
        return run;
    }

    /**
     * Updates a run and persists the history. The progress of a running backup is kept in memory
     * only.
     */
    synchronized void update(BackupRun run) {
        runs.put(run.id(), run);
        if (runs.size() > RUNS_MAX) {
            runs.pollFirstEntry();
        }
        if (run.state() != BackupRun.State.RUNNING) {
            try {
                DurableFiles.replace(file, LENIENT.writeValueAsBytes(runs.values()));
            } catch (IOException e) {
                LOG.warn("Cannot write {}: {}", file, e.toString());
            }
        }
    }
}
