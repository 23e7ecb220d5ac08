package io.waystation.launcher.cli.recovery.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The subcommands of {@code waystation backup} that concern the whole cluster. */
final class ClusterBackupCommands {
    private static final String PATH = "/cluster-backups";
    private static final String SCHEDULE = PATH + "/schedule";
    private static final String[] RUN_COLUMNS = {
        "id", "state", "coordinator", "bytes", "bytesAdded", "message"
    };

    private ClusterBackupCommands() {}

    @Command(
            name = "schedule",
            description = {
                "Shows or changes the cluster's backup schedule.",
                "Options that are omitted keep their values. Every node tests the target before a"
                        + " change is saved."
            })
    static final class Schedule extends ConsoleCommand {
        private static final List<String> BUCKET_FIELDS =
                List.of(
                        "endpoint",
                        "region",
                        "accessKey",
                        "caCertificate",
                        "addressing",
                        "credentialsFile");

        @Mixin private TargetOptions target = new TargetOptions();

        @Option(
                names = "--interval-minutes",
                paramLabel = "N",
                converter = DurationIn.Minutes.class,
                description = "Time between backups; 0 backs up only on request. Initially 1440.")
        private @Nullable Integer intervalMinutes;

        @Option(
                names = "--at",
                paramLabel = "HH:MM",
                description =
                        "Time of day from which the intervals are counted, or 'any'. Needs a time"
                                + " zone.")
        private @Nullable String timeOfDay;

        @Option(
                names = "--time-zone",
                paramLabel = "ZONE",
                description = "The zone of --at, such as Asia/Shanghai or UTC.")
        private @Nullable String timeZone;

        @Option(
                names = "--keep",
                paramLabel = "N",
                description = "Number of backups to keep. Initially 7.")
        private @Nullable Integer keep;

        @Option(
                names = "--no-encryption",
                description =
                        "Takes the backups without a passphrase. They then reveal all messages and"
                                + " the cluster's secrets.")
        private boolean noEncryption;

        @Option(
                names = "--change-passphrase",
                description = "Confirms that existing backups still need the previous passphrase.")
        private boolean changePassphrase;

        @Override
        public void run(ApiClient client) {
            Map<String, Object> changes = changes();
            if (!changes.isEmpty()) {
                JsonNode untested =
                        client.put(SCHEDULE, merged(client.get(PATH).path("schedule"), changes))
                                .path("untestedNodes");
                untested.forEach(node ->
                        err().println(
                                        "Warning: node "
                                                + node.asText()
                                                + " is unreachable and did not test the"
                                                + " target"));
            }
            JsonNode status = client.get(PATH);
            JsonNode schedule = status.path("schedule");
            if (!schedule.isObject()) {
                throw noSchedule();
            }
            printOne(schedule, "location", "endpoint", "isEncrypted", "intervalMinutes", "keep");
            if (!schedule.path("isEncrypted").asBoolean()) {
                err().println(
                                "Warning: the backups hold all messages and the cluster's keys"
                                        + " unencrypted; add --passphrase-file");
            }
            if (!schedule.path("timeOfDay").asText().isEmpty()) {
                err().printf(
                                "Time of day: %s (%s)%n",
                                schedule.path("timeOfDay").asText(),
                                schedule.path("timeZone").asText());
            }
            err().println(describeNext(status));
            err().flush();
        }

        private static String describeNext(JsonNode status) {
            long nextMs = status.path("nextMs").asLong();
            if (status.path("runs").findValuesAsText("state").contains("RUNNING")) {
                return "A backup has started. 'waystation backup history' shows its result.";
            }
            if (nextMs == 0) {
                return "Backups run only on request, with 'waystation backup now'.";
            }
            return nextMs <= System.currentTimeMillis()
                    ? "A backup starts now. 'waystation backup history' shows its result."
                    : "The next backup is due at "
                            + Instant.ofEpochSecond(nextMs / 1_000)
                            + ". 'waystation backup history' lists the earlier ones.";
        }

        private Map<String, Object> changes() {
            Map<String, Object> changes = target.toMap();
            if (noEncryption && changes.put("passphrase", "") != null) {
                throw new StartException("Give either --passphrase-file or --no-encryption");
            }
            if (intervalMinutes != null) {
                changes.put("intervalMinutes", intervalMinutes);
            }
            if (timeOfDay != null) {
                changes.putAll(
                        timeOfDay.equals("any")
                                ? Map.of("timeOfDay", "", "timeZone", "")
                                : Map.of("timeOfDay", timeOfDay));
            }
            if (timeZone != null) {
                changes.put("timeZone", timeZone);
            }
            if (keep != null) {
                changes.put("keep", keep);
            }
            return changes;
        }

        private Map<String, Object> merged(JsonNode saved, Map<String, Object> changes) {
            Map<String, Object> request = new HashMap<>();
            saved.properties().forEach(field -> request.put(field.getKey(), field.getValue()));
            request.remove("isEncrypted");
            if (String.valueOf(changes.get("location")).startsWith("/")) {
                BUCKET_FIELDS.forEach(request::remove);
            }
            if (changes.containsKey("accessKey") || changes.containsKey("credentialsFile")) {
                request.remove("accessKey");
                request.remove("credentialsFile");
            }
            request.putAll(changes);
            if (!request.containsKey("location")) {
                throw noSchedule();
            }
            request.put("changePassphrase", changePassphrase);
            return request;
        }

        private static StartException noSchedule() {
            return new StartException("The cluster has no backup schedule; set one with --target");
        }
    }

    @Command(
            name = "unschedule",
            description =
                    "Removes the cluster's backup schedule and its secrets. No backup is deleted.")
    @Request(route = "DELETE /cluster-backups/schedule")
    static final class Unschedule extends RequestCommand {}

    @Command(
            name = "now",
            description = {
                "Backs up the whole cluster to the schedule's target, and waits for the result.",
                "The backup continues if this command is interrupted."
            })
    static final class Now extends ConsoleCommand {

        @Override
        public void run(ApiClient client) {
            String id = client.post(PATH, Map.of()).path("id").asText();
            JsonNode run;
            try (OperationWait wait = new OperationWait(this, client)) {
                run =
                        wait.until(
                                session -> find(session, id),
                                each -> !each.path("state").asText().equals("RUNNING"),
                                each -> steps(each.path("progress")));
            }
            printOne(run, RUN_COLUMNS);
            if (List.of("FAILED", "PARTIAL").contains(run.path("state").asText())) {
                throw new StartException(run.path("message").asText());
            }
        }

        private static JsonNode find(ApiClient client, String id) {
            return client.get(PATH)
                    .path("runs")
                    .valueStream()
                    .filter(run -> run.path("id").asText().equals(id))
                    .findFirst()
                    .orElseThrow(() ->
                            new StartException("The cluster no longer lists the backup " + id));
        }

        private static List<String> steps(JsonNode progress) {
            if (!progress.isObject()) {
                return List.of();
            }
            long percent =
                    progress.path("bytesDone").asLong()
                            * 100
                            / Math.max(1, progress.path("bytesTotal").asLong());
            return List.of(
                    "%s on %s: %s %%"
                            .formatted(
                                    progress.path("group").asText(),
                                    progress.path("node").asText(),
                                    percent));
        }
    }

    @Command(
            name = "status",
            description = "Shows the newest verified cluster backup of each broker group.")
    @Request(route = "GET /cluster-backups")
    static final class Status extends RequestCommand {
        @Override
        protected void show(JsonNode status) {
            JsonNode groups = status.path("groups");
            for (JsonNode group : groups) {
                long takenMs = group.path("takenMs").asLong();
                ((ObjectNode) group)
                        .put(
                                "taken",
                                takenMs == 0 ? "none" : Instant.ofEpochMilli(takenMs).toString());
            }
            print(groups, "group", "taken", "node", "bytes");
        }
    }

    @Command(name = "history", description = "Lists the latest 20 cluster backup runs.")
    static final class History extends ConsoleCommand {
        @Option(names = "--all", description = "Adds the latest 20 runs of each node.")
        private boolean isAll;

        @Override
        public void run(ApiClient client) {
            if (!isAll) {
                print(client.get(PATH).path("runs"), RUN_COLUMNS);
                return;
            }
            JsonNode history = client.get("/backups/history");
            print(
                    history.path("runs"),
                    "id",
                    "kind",
                    "state",
                    "node",
                    "bytes",
                    "folder",
                    "message");
            history.path("missingNodes")
                    .forEach(node ->
                            err().println(
                                            "Warning: node "
                                                    + node.asText()
                                                    + " did not report its runs"));
            err().flush();
        }
    }
}
