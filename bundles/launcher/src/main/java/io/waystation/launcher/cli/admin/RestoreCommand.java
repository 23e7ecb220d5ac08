package io.waystation.launcher.cli.admin;

import io.waystation.launcher.cli.BackupTable;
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
import io.waystation.spi.access.ClientAccess;
import io.waystation.spi.certificate.ClientCertificates;
import io.waystation.spi.file.DurableFiles;
import io.waystation.spi.store.BackupSettings;
import io.waystation.spi.store.RestoredGroup;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.store.lmdb.backup.RestorePoint;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The {@code waystation backup restore} command. */
@Command(
        name = "restore",
        description = {
            "Verifies a backup and replaces the data of a stopped node with it.",
            "To restore a cluster, stop all nodes, run the same command on each, then start them."
        })
final class RestoreCommand implements Callable<Integer> {
    private static final long OFFSET_GAP_MAX = 1L << 50;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The backup directory, or one group's directory in it.")
    private Path directory = Path.of("");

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
            description = "With --until: a backup from before that time. Repeatable.")
    private List<Path> bases = new ArrayList<>();

    @Option(
            names = "--offset-gap",
            paramLabel = "N",
            description =
                    "New offsets start this far beyond the backup; 0 reuses the offsets of lost"
                            + " messages. Default: 2^44 in a cluster, 0 on a standalone node.")
    private @Nullable Long offsetGap;

    @Option(
            names = "--settings",
            negatable = true,
            description =
                    "Restores users and settings too. This is the default, except on a standalone"
                            + " node that already has data.")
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

    @Mixin private PassphraseOption passphrase = new PassphraseOption();
    @Mixin private SettingOptions settings = new SettingOptions();
    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (offsetGap != null && (offsetGap < 0 || offsetGap > OFFSET_GAP_MAX)) {
            throw new StartException("--offset-gap must be between 0 and " + OFFSET_GAP_MAX);
        }
        if (until == null && !bases.isEmpty()) {
            throw new StartException(
                    "--base requires --until: every backup restores without its base");
        }
        Home home = GlobalOptions.of(spec).home();
        Restore listed = new Restore(home, Settings.load(home.settings(), settings.overrides()));
        new DataOwner(home).require(listed.settings());
        List<Backup> all = read(Stream.concat(Stream.of(directory), additional.stream()));
        if (!Boolean.FALSE.equals(withSettings)) {
            StoredBackups.checkSettings(directory);
        }
        Stream.concat(Stream.of(directory), additional.stream())
                .flatMap(each -> StoredBackups.warnings(each).stream())
                .forEach(warning -> System.err.println("Warning: " + warning));
        List<Backup> backups = listed.including(all, Map.of()).select(all);
        if (isDryRun) {
            return StoredBackups.reportingErrors(() -> run(listed, all, listed.replaced(backups)));
        }
        home.create(Installation.find());
        try (NodeLock _ =
                NodeLock.tryAcquire(home)
                        .orElseThrow(
                                () ->
                                        new AlreadyRunningException(
                                                "A node is running in "
                                                        + home.root()
                                                        + ": stop it first"))) {
            return StoredBackups.reportingErrors(() -> run(listed, all, listed.replaced(backups)));
        }
    }

    private static List<Backup> read(Stream<Path> directories) {
        return directories.flatMap(each -> StoredBackups.read(each).stream()).toList();
    }

    private int run(Restore listed, List<Backup> all, List<Path> replaced) throws IOException {
        if (!replace && !isDryRun && !replaced.isEmpty()) {
            throw new StartException(
                    replaced.getFirst()
                            + " holds data. Nothing was changed: use --replace to move it to the"
                            + " quarantine, or --dry-run to preview");
        }
        BackupSettings saved = savedSettings(listed);
        Map<String, String> configuration = saved == null ? Map.of() : saved.configuration();
        Restore restore = listed.including(all, configuration);
        describe(restore, configuration);
        List<Backup> backups = restore.select(all);
        Table table = BackupTable.empty();
        List<RestorePoint> points = new ArrayList<>();
        for (Backup backup : backups) {
            BackupTable.add(table, backup, backup.verify(), restore.target(backup));
            points.add(
                    until == null
                            ? RestorePoint.endOf(backup)
                            : pointInTime(backup, until.toInstant()));
        }
        System.out.print(json ? table.json() : table.text());
        replaced.forEach(path -> System.err.println("To be replaced: " + path));
        if (!isDryRun) {
            restore.run(
                    points,
                    Objects.requireNonNullElse(offsetGap, restore.defaultOffsetGap()),
                    saved);
            if (Boolean.FALSE.equals(withSettings)) {
                DurableFiles.delete(restore.home().root().resolve(ClientAccess.MARKER));
                DurableFiles.delete(restore.home().root().resolve(ClientCertificates.MARKER));
            }
            backups.forEach(backup -> System.err.println("Restored " + restore.target(backup)));
            if (restore.isClustered()) {
                System.err.println(
                        "Run the same command on all other nodes before you start any of them.");
            }
        }
        return ExitCode.OK;
    }

    private RestorePoint pointInTime(Backup backup, Instant time) {
        Optional<Backup> base =
                read(bases.stream()).stream()
                        .filter(each -> each.origin().group().equals(backup.origin().group()))
                        .findFirst();
        base.ifPresent(Backup::verify);
        RestorePoint point = RestorePoint.at(time, backup, base.orElse(null));
        System.err.println(
                "At "
                        + time
                        + " group "
                        + backup.origin().group()
                        + " was at position "
                        + point.position());
        return point;
    }

    private @Nullable BackupSettings savedSettings(Restore restore) {
        if (Boolean.FALSE.equals(withSettings)) {
            System.err.println(
                    "Warning: users and settings are not restored. Unless this node has client"
                        + " users of its own, access control is off and any client can connect");
        }
        if (!Objects.requireNonNullElse(
                withSettings, restore.isClustered() || restore.isNewNode())) {
            return null;
        }
        BackupSettings saved = passphrase.read(directory).orElse(null);
        if (saved == null) {
            String problem = directory + " contains no users and settings";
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
        return saved;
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
