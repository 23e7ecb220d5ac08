package io.waystation.launcher.node;

import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.store.BackupSettings;
import io.waystation.spi.store.RestoredGroup;
import io.waystation.spi.store.StagedRestore;
import io.waystation.store.lmdb.env.Directories;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Installs a {@link StagedRestore} once it is decided. It deletes no data: the replicas move to the
 * quarantine, and the rest of what is replaced to {@code data/replaced-ID}. Every step is a rename
 * or writes one small file, and the next start continues after a crash. The caller holds the node's
 * lock.
 */
record RestoreSwitch(Home home) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreSwitch.class);

    /** The files of an earlier restore, which must not be applied to this one. */
    private static final List<String> OUTDATED =
            List.of("restore", BackupSettings.PENDING, RestoredGroup.PENDING);

    /** The files that belong to the cluster that a restore replaces. */
    private static final List<String> OF_CLUSTER =
            List.of("controller", "cluster.properties", "rejoining", "standalone-groups");

    void runIfDecided() throws IOException {
        for (Restore.FileWork step : steps()) {
            step.run();
        }
    }

    /** Returns the steps that remain, in order. */
    List<Restore.FileWork> steps() throws IOException {
        StagedRestore staged = new StagedRestore(home.data());
        Path done = home.data().resolve("restore-installed");
        List<Restore.FileWork> steps = new ArrayList<>();
        steps.add(() -> Directories.delete(done));
        if (Files.notExists(staged.decided())) {
            return steps;
        }
        // Without this marker, a second attempt would take restored files for old ones.
        Path retired = staged.directory().resolve("retired");
        if (Files.notExists(retired)) {
            String id =
                    Files.readString(staged.decided(), StandardCharsets.ISO_8859_1)
                            .replaceAll("[^\\w-]", "");
            LOG.info("Switching to the restored data; the current stores move to the quarantine");
            retire(staged, home.data().resolve("replaced-" + id), steps);
            steps.add(() -> DurableFiles.replace(retired, ""));
        }
        for (Path entry : Directories.list(staged.content())) {
            if (entry.endsWith(home.groups().getFileName())) {
                Directories.list(entry).forEach(part -> steps.add(move(part, home.groups())));
            } else {
                steps.add(move(entry, home.data()));
            }
        }
        steps.add(() -> DurableFiles.move(staged.directory(), done));
        steps.add(() -> Directories.delete(done));
        return steps;
    }

    private void retire(StagedRestore staged, Path archive, List<Restore.FileWork> steps) {
        new NodeReset(home)
                .quarantineStores("restored", archive)
                .forEach(move -> steps.add(move::run));
        Set<String> replaced = new TreeSet<>(OUTDATED);
        Directories.list(staged.content())
                .forEach(entry -> replaced.add(String.valueOf(entry.getFileName())));
        replaced.remove(String.valueOf(home.groups().getFileName()));
        if (replaced.contains(StagedRestore.NEW_NODE)) {
            replaced.addAll(OF_CLUSTER);
        }
        replaced.stream()
                .map(home.data()::resolve)
                .filter(Files::exists)
                .forEach(path -> steps.add(move(path, archive)));
    }

    static Restore.FileWork move(Path source, Path directory) {
        return new NodeReset.Move(source, directory.resolve(source.getFileName()))::run;
    }

    /** Fails if the node's data is about to be replaced, or is partly replaced. */
    void requireNone() {
        if (Files.exists(new StagedRestore(home.data()).decided())) {
            throw new StartException(
                    "A restore into " + home.root() + " is not complete. Start the node first");
        }
    }
}
