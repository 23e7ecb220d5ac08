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
import io.waystation.launcher.node.Restore;
import io.waystation.launcher.node.StoredBackups;
import io.waystation.spi.file.DurableFiles;
import io.waystation.store.lmdb.backup.Backup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

@Command(
        name = "restore",
        description = {
            "Verifies a backup and restores it to a stopped node.",
            "Later messages are lost, and their offsets are reused."
        })
final class RestoreCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "DIR",
            description = "The backup directory, or one group's subdirectory.")
    private Path folder = Path.of("");

    @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
    private boolean isDryRun;

    @Option(names = "--replace", description = "Deletes the group's existing data.")
    private boolean replace;

    @Option(names = "--json", description = "Prints JSON instead of a table.")
    private boolean json;

    @Mixin private SettingOptions settings = new SettingOptions();

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Installation installation = Installation.find();
        Home home = GlobalOptions.of(spec).home();
        List<Backup> backups = StoredBackups.read(folder);
        Restore restore = new Restore(home, Settings.load(home.settings(), settings.overrides()));
        if (isDryRun) {
            show(backups, restore);
            return ExitCode.OK;
        }
        home.create(installation);
        try (NodeLock unused =
                NodeLock.take(home)
                        .orElseThrow(
                                () ->
                                        new AlreadyRunningException(
                                                "A node is running in "
                                                        + home.root()
                                                        + ": stop it first"))) {
            show(backups, restore);
            markIfNew(home);
            for (Backup backup : backups) {
                restore.carryOut(backup, replace);
                System.err.println("Restored " + restore.target(backup));
            }
        }
        return ExitCode.OK;
    }

    /** Says what is restored to where, or throws why it cannot be. */
    private void show(List<Backup> backups, Restore restore) throws IOException {
        Table table = BackupTable.empty();
        for (Backup backup : backups) {
            restore.check(backup);
            if (!replace && !isDryRun && restore.replaces(backup)) {
                throw new StartException(
                        restore.target(backup)
                                + " holds data. Nothing was changed: use --replace to delete it, or"
                                + " --dry-run to preview");
            }
            BackupTable.add(table, backup, StoredBackups.verify(backup), restore.target(backup));
        }
        System.out.print(json ? table.json() : table.text());
        for (Backup backup : backups) {
            if (restore.replaces(backup)) {
                System.err.println("To be replaced: " + restore.target(backup));
            }
        }
    }

    /**
     * Without the marker, a new node would take restored data for that of an unfinalized upgrade.
     */
    private static void markIfNew(Home home) throws IOException {
        if (Files.notExists(home.container()) && Files.notExists(home.groups())) {
            DurableFiles.replace(home.data().resolve("new-node"), new byte[0]);
        }
    }
}
