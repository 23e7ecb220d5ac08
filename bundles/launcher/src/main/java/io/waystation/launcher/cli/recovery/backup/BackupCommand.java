package io.waystation.launcher.cli.recovery.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSource;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.home.ExitCode;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.Restore;
import io.waystation.launcher.node.StoredBackups;
import io.waystation.store.lmdb.backup.Backup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** The {@code waystation backup} command and its subcommands. */
@Command(
        name = "backup",
        description = "Schedules, creates, verifies and restores backups.",
        subcommands = {
            ClusterBackupCommands.Schedule.class,
            ClusterBackupCommands.Unschedule.class,
            ClusterBackupCommands.Now.class,
            ClusterBackupCommands.Status.class,
            ClusterBackupCommands.History.class,
            BackupCommand.Create.class,
            BackupCommand.List.class,
            BackupCommand.Verify.class,
            BackupCommand.NodeSettings.class,
            RestoreCommand.class,
            TopicRestoreCommand.class
        })
public final class BackupCommand extends CommandGroup {

    private static final String PATH = "/backups";
    private static final String[] COLUMNS = {
        "group",
        "state",
        "bytesDone",
        "bytesTotal",
        "files",
        "position",
        "durationMs",
        "folder",
        "failure"
    };

    @Command(
            name = "create",
            description = {
                "Creates a backup while the node serves clients.",
                "It contains every message acknowledged before it started, and continues if this"
                        + " command is interrupted.",
                "Without a master or a controller leader, it copies what the node has and warns."
            })
    static final class Create extends ConsoleCommand {

        private static final int PERCENT_STEP = 10;

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                defaultValue = "all",
                description = "A broker group, or all groups of the node (${DEFAULT-VALUE}).")
        private String group = "";

        @Option(
                names = "--to",
                paramLabel = "DIR",
                required = true,
                description =
                        "An empty or new directory on the node; each group gets a subdirectory.")
        private Path to = Path.of("");

        @Option(
                names = "--base",
                paramLabel = "DIR",
                description =
                        "An earlier backup of this node on the same file system; only changed files"
                                + " are copied.")
        private @Nullable Path base;

        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description =
                        "File whose first line encrypts the users and settings, instead of the"
                                + " passphrase of the node or the cluster.")
        private @Nullable Path passphraseFile;

        @Option(
                names = "--no-encryption",
                description =
                        "Takes the backup without a passphrase. It then reveals the cluster's"
                                + " secrets.")
        private boolean noEncryption;

        private Map<String, String> request() {
            if (noEncryption && passphraseFile != null) {
                throw new StartException("Give either --passphrase-file or --no-encryption");
            }
            Map<String, String> request = new HashMap<>();
            request.put("group", group);
            request.put("to", to.toAbsolutePath().normalize().toString());
            request.put("base", base == null ? "" : base.toAbsolutePath().toString());
            if (noEncryption || passphraseFile != null) {
                request.put(
                        "passphrase",
                        passphraseFile == null ? "" : StoredBackups.readSecret(passphraseFile));
            }
            return request;
        }

        @Override
        public void run(ApiClient client) {
            Set<Long> runIds = new HashSet<>();
            client.post(PATH, request()).forEach(run -> runIds.add(run.path("id").asLong()));
            JsonNode runs;
            try (OperationWait wait = new OperationWait(this, client)) {
                runs =
                        wait.until(
                                session -> pollRuns(session, runIds),
                                Create::areAllFinished,
                                each -> each.valueStream().map(Create::step).toList());
            }
            print(runs, COLUMNS);
            for (String warning : runs.findValuesAsText("warning")) {
                if (!warning.isEmpty()) {
                    err().println("Warning: " + warning);
                }
            }
            err().flush();
            for (JsonNode run : runs) {
                if (!run.path("failure").asText().isEmpty()) {
                    throw new StartException(run.path("failure").asText());
                }
            }
        }

        private ArrayNode pollRuns(ApiClient client, Set<Long> runIds) {
            ArrayNode runs = JsonNodeFactory.instance.arrayNode();
            for (JsonNode run : client.get(PATH)) {
                if (runIds.contains(run.path("id").asLong())) {
                    runs.add(run);
                }
            }
            if (runs.size() != runIds.size()) {
                throw new StartException(
                        "The node no longer lists the backup; it may have restarted");
            }
            return runs;
        }

        private static String step(JsonNode run) {
            long total = Math.max(1, run.path("bytesTotal").asLong());
            long percent = run.path("bytesDone").asLong() * 100 / total;
            return percent < PERCENT_STEP
                    ? ""
                    : run.path("group").asText() + ": " + (percent - percent % PERCENT_STEP) + " %";
        }

        private static boolean areAllFinished(JsonNode runs) {
            for (JsonNode run : runs) {
                String state = run.path("state").asText();
                if (!state.equals("DONE") && !state.equals("FAILED")) {
                    return false;
                }
            }
            return true;
        }
    }

    @Command(
            name = "list",
            description = "Lists the latest backups, verifications and restores of the node.")
    @Request(route = "GET /backups")
    static final class List extends RequestCommand {

        @Override
        protected void show(JsonNode response) {
            print(response, COLUMNS);
        }
    }

    @Command(
            name = "verify",
            description = {
                "Verifies the checksums and messages of a backup, without a node.",
                "Exits with 1 if the backup is damaged or incomplete."
            })
    static final class Verify implements Callable<Integer> {

        @Mixin private SourceOptions from = new SourceOptions();

        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        @Override
        public Integer call() {
            StoredBackups backups = from.backups();
            backups.read(source -> verify(backups, source));
            return ExitCode.OK;
        }

        private void verify(StoredBackups backups, BackupSource source) throws IOException {
            java.util.List<BackupOrigin> groups = source.groups();
            backups.checkSettings();
            if (backups.areSettingsLocked()) {
                System.err.println(
                        Path.of(source.id(), BackupSettings.IN_BACKUP)
                                + " is encrypted and was not verified: add --passphrase-file");
            } else {
                Optional<BackupSettings> _ = source.settings();
            }
            Table table = BackupTable.empty();
            for (Restore.Verified group : from.verify(source, groups, null)) {
                Backup backup = group.point().backup();
                // A download is gone by now.
                Path folder =
                        Files.exists(backup.directory())
                                ? backup.directory()
                                : Path.of(source.id());
                BackupTable.add(table, backup, group.messages(), folder);
            }
            System.out.print(json ? table.json() : table.text());
            SourceOptions.printWarnings(source);
            from.verifyAttachments(source);
        }
    }

    @Command(
            name = "node-settings",
            description =
                    "Prints the settings file of the node that took a backup, including its"
                            + " secrets.")
    static final class NodeSettings implements Callable<Integer> {
        @Mixin private SourceOptions from = new SourceOptions();

        @Override
        public Integer call() {
            from.backups().read(NodeSettings::print);
            return ExitCode.OK;
        }

        private static void print(BackupSource source) {
            BackupSettings saved =
                    source.settings()
                            .orElseThrow(() ->
                                    new StartException(source.id() + " contains no settings"));
            System.out.print(saved.nodeSettings());
        }
    }
}
