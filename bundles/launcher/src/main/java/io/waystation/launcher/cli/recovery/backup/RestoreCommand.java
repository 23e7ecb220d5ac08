package io.waystation.launcher.cli.recovery.backup;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.file.Marker;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSource;
import io.waystation.internal.store.RestoredGroup;
import io.waystation.launcher.cli.GlobalOptions;
import io.waystation.launcher.cli.SettingOptions;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.AlreadyRunningException;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.Installation;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.DataOwner;
import io.waystation.launcher.node.Restore;
import io.waystation.launcher.node.StoredBackups;
import io.waystation.store.lmdb.backup.Backup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** The {@code waystation backup restore} command. */
@Command(
        name = "restore",
        description = {
            "Verifies a backup and replaces the data of a stopped node with it.",
            "To restore a cluster, stop all nodes, run the same command on each, then start them."
        })
final class RestoreCommand implements Callable<Integer> {
    private static final long OFFSET_GAP_MAX = 1L << 56;

    @Mixin private SourceOptions from = new SourceOptions();

    @Option(names = "--list", description = "Only lists the backups, newest first.")
    private boolean lists;

    @Option(
            names = "--with",
            paramLabel = "DIR",
            description = "A backup of further groups, taken on another node. Repeatable.")
    private List<Path> additional = new ArrayList<>();

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "Restores the state at a time before the backup, such as"
                            + " 2030-05-01T14:30:00+08:00.")
    private @Nullable OffsetDateTime until;

    @Option(
            names = "--base",
            paramLabel = "DIR",
            description = "With --until: a node backup from before that time. Repeatable.")
    private List<Path> bases = new ArrayList<>();

    @Option(
            names = "--offset-gap",
            paramLabel = "N",
            description =
                    "New offsets start this far beyond the backup; 0 reuses the offsets of lost"
                        + " messages. Default: 2^44, or a multiple that leads beyond the replaced"
                        + " data.")
    private @Nullable Long offsetGap;

    @Option(
            names = "--settings",
            negatable = true,
            description =
                    "Replaces the users and settings with those of the backup. This is the default,"
                            + " unless the node already has accounts or is a standalone node with"
                            + " data.")
    private @Nullable Boolean withSettings;

    @Option(
            names = "--dry-run",
            description = "Verifies and shows the result without changing anything.")
    private boolean isDryRun;

    @Option(
            names = "--replace",
            description = "Moves the node's existing messages to the quarantine.")
    private boolean replace;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin private SettingOptions settings = new SettingOptions();
    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
        if (offsetGap != null && (offsetGap < 0 || offsetGap > OFFSET_GAP_MAX)) {
            throw new StartException("--offset-gap must be between 0 and " + OFFSET_GAP_MAX);
        }
        if (until == null && !bases.isEmpty()) {
            throw new StartException(
                    "--base requires --until: every backup restores without its base");
        }
        StoredBackups backups = from.backups();
        backups.read(
                time(), additional, bases, lists ? this::list : source -> restore(backups, source));
        return ExitCode.OK;
    }

    private @Nullable Instant time() {
        return until == null ? null : until.toInstant();
    }

    private void list(BackupSource source) {
        Table table = new Table("id");
        source.available().forEach(table::row);
        System.out.print(json ? table.json() : table.text());
    }

    private void restore(StoredBackups backups, BackupSource source) throws IOException {
        Home home = GlobalOptions.of(spec).home();
        Restore listed = new Restore(home, Settings.load(home.settings(), settings.overrides()));
        new DataOwner(home).require(listed.settings());
        List<BackupOrigin> all = source.groups();
        if (!Boolean.FALSE.equals(withSettings)) {
            backups.checkSettings();
        }
        SourceOptions.printWarnings(source);
        List<BackupOrigin> hosted = listed.including(all, Map.of()).select(all);
        if (isDryRun) {
            run(listed, source, listed.replaced(hosted));
            return;
        }
        home.create(Installation.find());
        try (NodeLock _ =
                NodeLock.tryAcquire(home)
                        .orElseThrow(() ->
                                new AlreadyRunningException(
                                        "A node is running in "
                                                + home.root()
                                                + ": stop it first"))) {
            listed.completeEarlier();
            run(listed, source, listed.replaced(hosted));
        }
    }

    private void run(Restore listed, BackupSource source, List<Path> replaced) throws IOException {
        if (!replace && !isDryRun && !replaced.isEmpty()) {
            throw new StartException(
                    replaced.getFirst()
                            + " holds data. Nothing was changed: use --replace to move it to the"
                            + " quarantine, or --dry-run to preview");
        }
        BackupSettings saved = savedSettings(listed, source);
        Map<String, String> configuration = saved == null ? Map.of() : saved.configuration();
        Restore restore = listed.including(source.groups(), configuration);
        describe(restore, configuration);
        System.err.println("Reading the backup " + source.id());
        if (saved != null) {
            from.printPlugins(source);
        }
        replaced.forEach(path -> System.err.println("To be replaced: " + path));
        List<BackupOrigin> hosted = restore.select(source.groups());
        if (isDryRun) {
            List<Restore.Verified> groups = from.verify(source, hosted, time());
            print(restore, groups);
            groups.forEach(group -> restore.offsetGap(group.point(), offsetGap));
            return;
        }
        print(restore, restore.run(source, time(), offsetGap, saved));
        if (Boolean.FALSE.equals(withSettings)) {
            DurableFiles.delete(Marker.ACCESS_CONTROL.of(restore.home().data()));
            DurableFiles.delete(Marker.CLIENT_CERTIFICATES.of(restore.home().data()));
        }
        restore.audit(source);
        hosted.forEach(backup -> System.err.println("Restored " + restore.target(backup)));
        if (restore.isClustered()) {
            System.err.println(
                    "Run the same command on all other nodes before you start any of them.");
        }
    }

    private void print(Restore restore, List<Restore.Verified> groups) {
        Table table = BackupTable.empty();
        for (Restore.Verified group : groups) {
            Backup backup = group.point().backup();
            BackupTable.add(table, backup, group.messages(), restore.target(backup.origin()));
            if (until != null) {
                System.err.printf(
                        "At %s group %s was at position %s%n",
                        time(), backup.origin().group(), group.point().position());
            }
        }
        System.out.print(json ? table.json() : table.text());
    }

    private @Nullable BackupSettings savedSettings(Restore restore, BackupSource source) {
        if (Boolean.FALSE.equals(withSettings)) {
            System.err.println(
                    "Warning: users and settings are not restored. Unless this node has client"
                            + " users of its own, access control is off. A node on a network then"
                            + " refuses clients until you choose keys or anonymous access");
        }
        if (!Objects.requireNonNullElse(
                withSettings, restore.isClustered() || restore.isNewNode())) {
            return null;
        }
        BackupSettings saved = source.settings().orElse(null);
        if (saved == null) {
            String problem = source.id() + " contains no users and settings";
            if (withSettings != null) {
                throw new StartException(problem);
            }
            System.err.println(
                    "Warning: "
                            + problem
                            + "; only the groups are restored. Check 'waystation client-user"
                            + " access-control' before clients connect");
            return null;
        }
        // A stopped node cannot tell its own backups, in which revoked keys would still be valid.
        if (withSettings == null && !restore.isNewNode()) {
            return keepingAccounts(saved);
        }
        System.err.println(
                "The accounts, API tokens and client users of the backup apply. Revoke again those"
                        + " that were revoked after it was taken");
        return saved;
    }

    private static BackupSettings keepingAccounts(BackupSettings saved) {
        System.err.println(
                "The current accounts, API tokens, client users and console settings stay. Those of"
                        + " the backup apply only if the node has none, or if you add --settings");
        Map<String, String> values = new TreeMap<>(saved.values());
        values.put(BackupSettings.KEEP_ACCOUNTS, "true");
        return new BackupSettings(
                values, saved.configuration(), saved.nodeSettings(), saved.cluster());
    }

    private static void describe(Restore restore, Map<String, String> configuration) {
        for (RestoredGroup group : restore.unlisted()) {
            System.err.printf(
                    "Group %s is not in broker.groups; it will be created on %s with strategy %s%n",
                    group.name(), group.members(), group.strategy());
        }
        Map<String, String> omitted = new TreeMap<>(configuration);
        omitted.keySet().removeAll(restore.applicable(omitted).keySet());
        if (!omitted.isEmpty()) {
            System.err.println("Not applicable to this node, and not restored: " + omitted);
        }
    }
}
