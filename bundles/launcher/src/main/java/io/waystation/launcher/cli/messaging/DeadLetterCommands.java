package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.AcceptLoss;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;

/** The subcommands of {@code waystation group} for dead letters. */
final class DeadLetterCommands {

    private DeadLetterCommands() {}

    @Command(
            name = "dead-letters",
            description =
                    "Lists the consumer groups that have dead letters, and how many are pending.")
    @Request(
            route = "GET /dead-letters",
            columns = {"group", "pending", "total"})
    static final class Count extends RequestCommand {}

    /** Base class of commands on selected dead letters. */
    abstract static class Selection extends RequestCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
        String name = "";

        @Option(names = "--all", description = "Selects all pending dead letters.")
        boolean all;

        @Option(
                names = "--id",
                paramLabel = "ID",
                description = "Selects the newest dead letter with this message id. Repeatable.")
        List<String> ids = new ArrayList<>();

        @Option(
                names = "--at",
                paramLabel = "POSITION",
                description = "Selects the dead letter at BROKER_GROUP/QUEUE/OFFSET. Repeatable.")
        List<String> positions = new ArrayList<>();

        @Option(names = "--dry-run", description = "Shows the outcome without changing anything.")
        boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            if (all == (ids.size() + positions.size() > 0)) {
                throw new StartException("Give either --all, or --id and --at");
            }
            super.run(client);
        }
    }

    @Command(
            name = "discard",
            description = "Marks dead letters as processed without delivering them.")
    @Request(
            route = "POST /groups/{name}/dead-letters/discard",
            dryRun = "preview",
            yes = "acceptLoss",
            columns = "discarded")
    static final class Discard extends Selection {

        @Mixin AcceptLoss yes = new AcceptLoss();
    }

    @Command(
            name = "heads",
            description = "Lists a group's next message and consumer in each queue with a lag.")
    @Request(
            route = "GET /groups/{name}/heads",
            columns = {"topic", "brokerGroup", "queue", "offset", "consumer"})
    static final class Heads extends RequestCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.")
        String name = "";
    }

    /** A command on one queue of a consumer group. */
    abstract static class QueueCommand extends RequestCommand {
        @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.")
        String name = "";

        @Parameters(index = "1", paramLabel = "TOPIC", description = "Topic of the message.")
        String topic = "";

        @Parameters(index = "2", paramLabel = "BROKER_GROUP", description = "Its broker group.")
        String brokerGroup = "";

        @Parameters(index = "3", paramLabel = "QUEUE", description = "Its queue id.")
        int queue;
    }

    @Command(
            name = "release",
            description = "Delivers a queue's unacknowledged POP and gRPC messages again.")
    @Request(route = "POST /groups/{name}/release")
    static final class Release extends QueueCommand {}

    @Command(
            name = "skip",
            description = "Moves a message that 'group heads' lists to the group's dead letters.")
    @Request(route = "POST /groups/{name}/skip")
    static final class Skip extends QueueCommand {

        @Parameters(index = "4", paramLabel = "OFFSET", description = "Its offset.")
        long offset;
    }

    @Command(
            name = "redeliver",
            description = {
                "Redelivers dead letters to their consumer group only.",
                "They keep their topic, id, tag and keys, and start again at the first attempt."
            })
    @Request(route = "POST /groups/{name}/dead-letters/redeliver", dryRun = "preview")
    static final class Redeliver extends Selection {

        @Option(
                names = "--again",
                description = "Includes selected dead letters that are already processed.")
        boolean again;

        @Override
        protected void show(JsonNode result) {
            if (isJson()) {
                printOne(result);
            } else {
                print(result.path("outcomes"), "topic", "messages", "route");
                explain(result);
            }
            if (!result.path("obstacle").asText().isEmpty()) {
                throw new StartException(result.path("obstacle").asText());
            }
        }

        private void explain(JsonNode result) {
            long examined = 0;
            for (JsonNode outcome : result.path("outcomes")) {
                long messages = outcome.path("messages").asLong();
                examined += messages;
                switch (outcome.path("route").asText()) {
                    case "NO_ORIGIN" ->
                            err().println(
                                            "Skipped, because the original topic is unknown: "
                                                    + messages);
                    case "TOPIC_DELETED" ->
                            err().println(
                                            "Skipped, because the original topic was deleted: "
                                                    + messages);
                    default -> {}
                }
            }
            long repeated = result.path("repeated").asLong();
            long selected = result.path("selected").asLong() - (again ? 0 : repeated);
            if (isDryRun && examined < selected) {
                err().println(
                                "The preview covers the first "
                                        + examined
                                        + " of "
                                        + selected
                                        + " dead letters.");
            }
            if (repeated > 0) {
                err().println(
                                "Already processed"
                                        + (again ? ": " : ", and left out without --again: ")
                                        + repeated);
            }
        }
    }
}
