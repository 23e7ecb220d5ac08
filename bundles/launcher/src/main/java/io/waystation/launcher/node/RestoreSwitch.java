package io.waystation.launcher.node;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.internal.store.StagedRestore;
import io.waystation.launcher.config.SettingsEditor;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.StartException;
import io.waystation.store.lmdb.env.Directories;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Installs a {@link StagedRestore} once it is decided. It deletes no data: the replicas move to the
 * quarantine, and the rest of what is replaced to {@code data/replaced-ID}. Every step is a rename
 * or writes one small file, and the next start continues after a crash. The caller holds the node's
 * lock.
 */
record RestoreSwitch(Home home) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreSwitch.class);
    private static final String ARCHIVE = "replaced-";

    /** The files of an earlier restore, which must not be applied to this one. */
    private static final List<String> OUTDATED =
            List.of(PendingRestore.REQUEST, RestoredGroup.PENDING);

    /** The files that belong to the cluster that a restore replaces. */
    private static final List<String> OF_CLUSTER =
            List.of("controller", NodeReset.CLUSTER_STATE, "rejoining", "standalone-groups");

    /** The keys under which a node's cluster state has the cluster's id. */
    private static final Set<String> ID_KEYS = Set.of("clusterId", "confirmedId");

    /** The marker of an offline restore that an earlier release did not complete. */
    private static final String INCOMPLETE = "restore.incomplete";

    /** The marker of a staged restore after which the node's settings alone define the cluster. */
    private static final String FROM_SETTINGS = "from-settings";

    /** The further files that such a restore replaces. */
    private static final List<String> OF_LAYOUT =
            List.of(
                    "topology",
                    "cluster-nodes",
                    "initial-voters",
                    "groups.restoring",
                    INCOMPLETE,
                    ClusterRecovery.MARKER);

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /**
     * Returns where a stopped node stages, so that a failure spares what the running one staged.
     */
    StagedRestore draft() {
        return new StagedRestore(home.data().resolve("restore-draft"));
    }

    /** Makes the {@link #draft} the decided restore, in place of an undecided one. */
    void decideDraft(boolean isClustered) throws IOException {
        if (isClustered) {
            DurableFiles.replace(draft().directory().resolve(FROM_SETTINGS), "");
        }
        String archive =
                String.valueOf(Directories.firstUnused(home.data(), ARCHIVE).getFileName());
        DurableFiles.replace(draft().decided(), archive.substring(ARCHIVE.length()));
        Path staged = new StagedRestore(home.data()).directory();
        if (Files.exists(staged)) {
            move(staged, home.data().resolve(archive)).run();
        }
        DurableFiles.move(draft().directory(), staged);
    }

    void runIfDecided() throws IOException {
        for (Step step : steps()) {
            step.run();
        }
    }

    /** Completes the staged files, and returns the steps that remain, in order. */
    List<Step> steps() throws IOException {
        StagedRestore staged = new StagedRestore(home.data());
        Path done = home.data().resolve("restore-installed");
        List<Step> steps = new ArrayList<>();
        steps.add(() -> Directories.delete(done));
        steps.add(() -> Directories.delete(draft().data()));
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
            stageNewId(staged);
            retire(staged, home.data().resolve(ARCHIVE + id), steps);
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

    /**
     * Gives a standalone node a new id, like any restored cluster, so that its later backups start
     * a new series and do not displace the earlier ones. It keeps its feature level.
     */
    private void stageNewId(StagedRestore staged) throws IOException {
        Path current = home.data().resolve(NodeReset.CLUSTER_STATE);
        if (Files.exists(current)
                && Files.notExists(staged.content().resolve(StagedRestore.NEW_NODE))) {
            String id = UUID.randomUUID().toString();
            Map<String, String> changes = SettingsFile.values(current);
            changes.keySet().retainAll(ID_KEYS);
            changes.replaceAll((_, _) -> id);
            List<String> renewed =
                    SettingsEditor.withChanges(
                            Files.readAllLines(current, StandardCharsets.ISO_8859_1), changes);
            DurableFiles.replace(
                    staged.content().resolve(NodeReset.CLUSTER_STATE),
                    (String.join("\n", renewed) + "\n").getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    private void retire(StagedRestore staged, Path archive, List<Step> steps) {
        boolean isWhole = Files.exists(staged.content().resolve(StagedRestore.NEW_NODE));
        new NodeReset(home)
                .quarantineStores("restored", archive).stream()
                        .filter(move -> isWhole || isOfStagedGroup(move.source(), staged))
                        .forEach(move -> steps.add(move::run));
        Set<String> replaced = new TreeSet<>(OUTDATED);
        Directories.list(staged.content())
                .forEach(entry -> replaced.add(String.valueOf(entry.getFileName())));
        replaced.remove(String.valueOf(home.groups().getFileName()));
        if (isWhole) {
            replaced.addAll(OF_CLUSTER);
        }
        if (Files.exists(staged.directory().resolve(FROM_SETTINGS))) {
            replaced.addAll(OF_LAYOUT);
            steps.add(() -> DurableFiles.delete(home.membership()));
        }
        replaced.stream()
                .map(home.data()::resolve)
                .filter(Files::exists)
                .forEach(path -> steps.add(move(path, archive)));
    }

    private static boolean isOfStagedGroup(Path entry, StagedRestore staged) {
        String group = String.valueOf(entry.getFileName()).split("\\.", 2)[0];
        return Files.exists(staged.content().resolve("groups").resolve(group));
    }

    private static Step move(Path source, Path directory) {
        return new NodeReset.Move(source, directory.resolve(source.getFileName()))::run;
    }

    /** Fails if the node's data is about to be replaced, or is partly replaced. */
    void requireNone() {
        if (Files.exists(home.data().resolve(INCOMPLETE))) {
            throw new StartException(
                    "A restore into "
                            + home.root()
                            + " was interrupted. Run 'waystation backup restore --replace' again");
        }
        if (Files.exists(new StagedRestore(home.data()).decided())) {
            throw new StartException(
                    "A restore into " + home.root() + " is not complete. Start the node first");
        }
    }
}
