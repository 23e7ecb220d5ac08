package io.waystation.launcher.cli.messaging.storage;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/** The {@code waystation retention} command and its subcommands. */
@Command(
        name = "retention",
        description = "Manages the retention of broker groups and topics, and releases disk space.",
        subcommands = {
            RetentionCommand.Show.class,
            RetentionCommand.Release.class,
            RetentionCommand.Resume.class,
            RetentionCommand.Confirm.class,
            TopicRetentionCommands.ListAll.class,
            TopicRetentionCommands.Limits.class,
            TopicRetentionCommands.Put.class,
            TopicRetentionCommands.Delete.class,
            TopicRetentionCommands.Purge.class,
            TopicRetentionCommands.Removals.class,
            TopicRetentionCommands.Scheduled.class,
            TopicRetentionCommands.DiscardScheduled.class
        })
public final class RetentionCommand extends CommandGroup {
    private static final String[] COLUMNS = {
        "group", "diskPercent", "pauseLeftMs", "unreadDeleted"
    };

    private static final String[] TERMINAL_COLUMNS = {
        "group",
        "retentionHours",
        "consumedHours",
        "retentionBytes",
        "diskPercentMax",
        "diskPercent",
        "pauseLeftMs",
        "unreadDeleted",
        "reclaimPendingBytes"
    };

    private static String path(String group) {
        return "/broker-groups/" + ApiClient.encoded(group) + "/retention";
    }

    @Command(
            name = "show",
            description =
                    "Shows a broker group's limits, disk use, a pause of age retention, and deleted"
                            + " unread messages. In a pipe, only --json has the limits.")
    @Request(route = "GET /broker-groups/{name}/retention")
    static final class Show extends RequestCommand {
        @Parameters(paramLabel = "GROUP", description = "Broker group.")
        String name = "";

        @Override
        protected void show(JsonNode report) {
            printOne(report, isPiped() ? COLUMNS : TERMINAL_COLUMNS);
        }
    }

    /**
     * The options {@code --dry-run} and {@code --yes}. Commands that can delete unread messages
     * accept only one of them.
     */
    static final class Consent {
        @Option(names = "--dry-run", description = "Only shows what would be deleted.")
        boolean isDryRun;

        @Option(names = "--yes", description = "Accepts that unread messages are deleted.")
        boolean yes;
    }

    @Command(
            name = "release",
            description = {
                "Releases disk space by deleting the oldest messages, read or not.",
                "Stops when the disk is below the alarm threshold."
            })
    static final class Release extends ConsoleCommand {
        @Parameters(paramLabel = "GROUP", description = "Broker group.")
        private String group = "";

        @ArgGroup(multiplicity = "1")
        private Consent consent = new Consent();

        @Override
        public void run(ApiClient client) {
            JsonNode preview = client.get(path(group));
            if (consent.yes) {
                long position = preview.path("releasePosition").asLong();
                printOne(
                        client.post(path(group) + "/release", Map.of("position", position)),
                        COLUMNS);
            } else {
                printOne(preview, "group", "releaseBytes", "releaseUnread", "releaseBacklogs");
            }
        }
    }

    /** Base class of commands that let a broker group's held retention continue. */
    abstract static class Confirmation extends RequestCommand {
        @Parameters(paramLabel = "GROUP", description = "Broker group.")
        String name = "";

        @ArgGroup(multiplicity = "1")
        Consent consent = new Consent();

        @Override
        protected void show(JsonNode report) {
            if (isPreview()) {
                super.show(report);
            } else {
                printOne(report, COLUMNS);
            }
        }
    }

    @Command(
            name = "confirm",
            description = {
                "Confirms limits that a settings file, a restore or the other site has lowered.",
                "Messages beyond them are then deleted, read or not."
            })
    @Request(
            route = "POST /broker-groups/{name}/retention/confirm",
            previewRoute = "GET /broker-groups/{name}/retention",
            previewColumns = {"group", "confirmUnread", "confirmBacklogs"})
    static final class Confirm extends Confirmation {}

    @Command(
            name = "resume",
            description = {
                "Confirms the clock after a jump or long downtime.",
                "Messages beyond the age limit are then deleted, read or not."
            })
    @Request(
            route = "POST /broker-groups/{name}/retention/resume",
            previewRoute = "GET /broker-groups/{name}/retention",
            previewColumns = {"group", "pauseLeftMs", "resumeUnread", "resumeBacklogs"})
    static final class Resume extends Confirmation {}
}
