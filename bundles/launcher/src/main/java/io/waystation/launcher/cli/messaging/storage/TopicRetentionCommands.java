package io.waystation.launcher.cli.messaging.storage;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.messaging.undelete.UndeleteCommand;
import io.waystation.launcher.text.ControlCharacters;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The subcommands of {@code waystation retention} for topics. */
final class TopicRetentionCommands {

    private static final int NAMED_MAX = 5;
    private static final String[] EFFECT = {
        "topics", "messages", "bytes", "unread", "unreadBy", "unseenReaders"
    };

    private TopicRetentionCommands() {}

    /**
     * Prints the array {@code rows} of a response as a table, and names the broker groups that did
     * not respond on standard error. With {@code --json}, it prints the whole response instead.
     */
    private static void printReport(
            ConsoleCommand command, JsonNode report, String rows, String... columns) {
        if (command.isJson()) {
            command.printOne(report);
            return;
        }
        command.print(report.path(rows), columns);
        report.path("problems").forEach(problem -> command.err().println(problem.asText()));
        command.err().flush();
    }

    /** Prints the effective limits before and after, and whose producers are refused. */
    private static void explain(ConsoleCommand command, JsonNode effect) {
        if (command.isJson()) {
            return;
        }
        for (JsonNode change : effect.path("limits")) {
            command.err()
                    .printf(
                            "Limits of %s:%n  before: %s%n  after:  %s%n",
                            names(change.path("topics")),
                            change.path("before").asText(),
                            change.path("after").asText());
        }
        if (!effect.path("refused").isEmpty()) {
            command.err()
                    .println(
                            "Sends to "
                                    + names(effect.path("refused"))
                                    + " are refused under this quota, until messages are deleted.");
        }
    }

    private static String names(JsonNode topics) {
        String first =
                topics.valueStream()
                        .limit(NAMED_MAX)
                        .map(JsonNode::asText)
                        .collect(Collectors.joining(", "));
        return topics.size() > NAMED_MAX
                ? first + " and " + (topics.size() - NAMED_MAX) + " more"
                : first;
    }

    /** Says whether the printed effect has happened, which its table does not show. */
    private static void conclude(
            ConsoleCommand command, RetentionCommand.Consent consent, String outcome) {
        if (!command.isJson()) {
            command.err()
                    .println(
                            consent.isDryRun
                                    ? "Nothing was changed. The table shows what would be deleted"
                                            + " at once."
                                    : outcome + " The table shows what was deleted at once.");
            command.err().flush();
        }
    }

    @Command(name = "list", description = "Lists the topic policies, the most specific first.")
    @Request(
            route = "GET /topic-policies",
            columns = {
                "pattern",
                "age",
                "size",
                "untilConsumed",
                "quota",
                "changedBy",
                "pendingIn"
            })
    static final class ListAll extends RequestCommand {}

    @Command(
            name = "limits",
            description =
                    "Shows the limits that apply to a topic. Those without a policy come from the"
                            + " broker group.")
    @Request(route = "GET /topics/{name}/summary")
    static final class Limits extends RequestCommand {
        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        String name = "";

        @Override
        protected void show(JsonNode summary) {
            printReport(this, summary, "limits", "name", "value", "policy", "brokerGroups");
        }
    }

    @Command(
            name = "set",
            description = {
                "Creates or changes a topic policy, and prints what it deletes at once.",
                "Omitted limits stay, also those that came from a wider policy. An empty value"
                        + " removes one. Deleting any message needs --yes."
            })
    @Request(
            route = "POST /topic-policies",
            dryRun = "preview",
            yes = "acceptLoss",
            unsent = {"age", "size", "untilConsumed", "quota"})
    static final class Put extends RequestCommand {

        @Parameters(
                paramLabel = "PATTERN",
                description = "Topic name, or a prefix followed by '*'.")
        String pattern = "";

        @ArgGroup RetentionCommand.Consent consent = new RetentionCommand.Consent();

        @Option(
                names = "--age",
                paramLabel = "TIME",
                description =
                        "Age at which messages are deleted, read or not, such as 30d, 2w, 1y or"
                                + " unlimited.")
        @Nullable String age;

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                description =
                        "Size in each broker group above which a topic's oldest messages are"
                                + " deleted, such as 10GB or unlimited.")
        @Nullable String size;

        @Option(
                names = "--until-consumed",
                paramLabel = "TIME",
                description = "Keeps messages until they are consumed and this old, such as 1h.")
        @Nullable String untilConsumed;

        @Option(
                names = "--quota",
                paramLabel = "SIZE",
                description =
                        "Size in each broker group at which a topic's sends are refused. Consumed"
                                + " messages count until they are deleted.")
        @Nullable String quota;

        @Override
        protected Map<String, ?> computedFields() {
            Map<String, @Nullable String> limits = new HashMap<>();
            limits.put("age", age);
            limits.put("size", size);
            limits.put("untilConsumed", untilConsumed);
            limits.put("quota", quota);
            limits.values().removeIf(Objects::isNull);
            return Map.of("limits", limits);
        }

        @Override
        protected void show(JsonNode effect) {
            printOne(effect, EFFECT);
            explain(this, effect);
            conclude(this, consent, "The policy is set.");
            if (effect.path("topics").asInt() == 0) {
                err().println(
                                "waystation: warning: no topic matches "
                                        + ControlCharacters.escape(pattern)
                                        + "; the policy applies to topics that are created later");
                err().flush();
            }
            if (untilConsumed != null && !untilConsumed.isEmpty() && !isJson()) {
                err().println(
                                "An age or a size of the policy still deletes unread messages."
                                    + " Readers that keep their own offsets, such as broadcasting"
                                    + " ones, have only "
                                        + untilConsumed
                                        + " to read a message. Those that are offline are not"
                                        + " listed.");
                err().flush();
            }
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a topic policy. If that deletes any message, it needs --yes.")
    @Request(route = "DELETE /topic-policies", dryRun = "preview", yes = "acceptLoss")
    static final class Delete extends RequestCommand {
        @Parameters(paramLabel = "PATTERN", description = "Pattern of the policy.")
        String pattern = "";

        @ArgGroup RetentionCommand.Consent consent = new RetentionCommand.Consent();

        @Override
        protected void show(JsonNode effect) {
            printOne(effect, EFFECT);
            explain(this, effect);
            conclude(this, consent, "The policy is deleted.");
        }
    }

    @Command(
            name = "purge",
            description = {
                "Deletes a topic's messages, read or not. Scheduled and half messages stay.",
                UndeleteCommand.HINT
            })
    static final class Purge extends ConsoleCommand {
        @Option(
                names = "--permanent",
                description = "Frees the space at once. This cannot be undone.")
        private boolean permanent;

        @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
        private String topic = "";

        @ArgGroup(multiplicity = "1")
        private RetentionCommand.Consent consent = new RetentionCommand.Consent();

        @Override
        public void run(ApiClient client) {
            String path = "/topics/" + ApiClient.encoded(topic) + "/purge";
            JsonNode preview = client.get(path);
            printOne(
                    consent.yes
                            ? client.post(
                                    path,
                                    Map.of(
                                            "positions",
                                            preview.path("positions"),
                                            "permanent",
                                            permanent))
                            : preview,
                    "messages",
                    "bytes",
                    "unread",
                    "unreadBy");
            conclude(this, consent, "The topic is purged.");
        }
    }

    @Command(
            name = "removals",
            description =
                    "Shows how many messages have left a topic, how many were unread, and why.")
    @Request(route = "GET /topics/{name}/removals")
    static final class Removals extends RequestCommand {
        @Parameters(paramLabel = "TOPIC", description = "Name of the topic, which may be deleted.")
        String name = "";

        @Override
        protected void show(JsonNode report) {
            printReport(
                    this,
                    report,
                    "removals",
                    "brokerGroup",
                    "cause",
                    "origin",
                    "messages",
                    "unread",
                    "firstAtMs",
                    "lastAtMs");
        }
    }

    @Command(
            name = "scheduled",
            description =
                    "Counts a topic's scheduled messages, and lists the first 100 of each broker"
                            + " group.")
    @Request(route = "GET /topics/{name}/scheduled")
    static final class Scheduled extends RequestCommand {
        @Parameters(paramLabel = "TOPIC", description = "Name of the topic, which may be deleted.")
        String name = "";

        @Override
        protected void show(JsonNode listing) {
            if (isJson()) {
                printOne(listing);
                return;
            }
            print(listing.path("listed"), "brokerGroup", "id", "dueAtMs", "storedAtMs", "bytes");
            err().printf(
                            "Scheduled messages: %s%d, with %d bytes.%n",
                            listing.path("isCounted").asBoolean() ? "" : "at least ",
                            listing.path("messages").asLong(),
                            listing.path("bytes").asLong());
            err().flush();
        }
    }

    @Command(
            name = "discard-scheduled",
            description =
                    "Discards a topic's scheduled messages permanently, so that they are never"
                            + " delivered. It works on a full disk.")
    static final class DiscardScheduled extends ConsoleCommand {
        @Parameters(paramLabel = "TOPIC", description = "Name of the topic, which may be deleted.")
        private String topic = "";

        @ArgGroup(multiplicity = "1")
        private RetentionCommand.Consent consent = new RetentionCommand.Consent();

        @Override
        public void run(ApiClient client) {
            String path = "/topics/" + ApiClient.encoded(topic) + "/scheduled";
            JsonNode listing = client.get(path);
            printOne(
                    consent.yes
                            ? client.post(
                                    path + "/discard",
                                    Map.of("positions", listing.path("positions")))
                            : listing,
                    "messages",
                    "bytes");
            if (consent.isDryRun && !isJson() && !listing.path("isCounted").asBoolean()) {
                err().println("The messages are still being counted, so there may be more.");
            }
            conclude(this, consent, "The scheduled messages are discarded.");
        }
    }
}
