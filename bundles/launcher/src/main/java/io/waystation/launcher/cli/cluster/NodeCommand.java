package io.waystation.launcher.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.lifecycle.setup.RejoinCommand;
import io.waystation.launcher.cli.lifecycle.topology.NodeLifecycleCommands;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/** The {@code waystation node} command and its subcommands. */
@Command(
        name = "node",
        description = "Manages the nodes of the cluster.",
        subcommands = {
            NodeCommand.List.class,
            NodeCommand.JoinToken.class,
            NodeLifecycleCommands.Change.class,
            NodeLifecycleCommands.ConfirmSettings.class,
            NodeLifecycleCommands.Replace.class,
            NodeLifecycleCommands.Decommission.class,
            NodeLifecycleCommands.CancelDecommission.class,
            NodeCommand.HandOver.class,
            NodeCommand.Balance.class,
            NodeCommand.Drain.class,
            NodeCommand.Undrain.class,
            RestartCommand.class,
            SafeStopCommand.class,
            NodeCommand.Log.class,
            RejoinCommand.class,
            ResetCommand.class
        })
public final class NodeCommand extends CommandGroup {

    @Command(name = "list", description = "Lists the nodes.")
    @Request(
            route = "GET /nodes",
            columns = {
                "id",
                "zone",
                "state",
                "roles",
                "address",
                "version",
                "voter",
                "leader",
                "drained",
                "mastered",
                "hosted"
            })
    static final class List extends RequestCommand {}

    @Command(
            name = "hand-over",
            description = {
                "Transfers all master roles of a node to other replicas.",
                "The node can be elected again; 'node drain' prevents that. Exits with 1 if a"
                        + " transfer fails."
            })
    @Request(route = "POST /nodes/{name}/hand-over")
    static final class HandOver extends RequestCommand {

        @Parameters(paramLabel = "NODE", description = "Name of the node.")
        String name = "";

        @Override
        protected void show(JsonNode response) {
            printHandOvers(this, response);
        }
    }

    /** Prints the handover results, and fails with exit code 1 if any handover was not possible. */
    private static void printHandOvers(ConsoleCommand command, JsonNode results) {
        command.print(results, "group", "from", "to", "obstacle");
        for (JsonNode each : results) {
            if (!each.path("possible").asBoolean()) {
                throw new StartException(
                        "Group " + each.path("group").asText() + " was not handed over");
            }
        }
    }

    @Command(
            name = "drain",
            description = {
                "Transfers a node's master roles and excludes it from elections.",
                "This persists across restarts until 'node undrain'. Rejected if no other replica"
                        + " can take over. Exits with 1 if a transfer fails."
            })
    @Request(route = "POST /nodes/{name}/drain")
    static final class Drain extends RequestCommand {

        @Parameters(paramLabel = "NODE", description = "Name of the node.")
        String name = "";

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        boolean isDryRun;

        @Override
        protected void show(JsonNode response) {
            printHandOvers(this, response);
        }
    }

    @Command(
            name = "balance",
            description = {
                "Distributes the masters evenly across the nodes.",
                "Exits with 1 if a transfer fails."
            })
    @Request(route = "POST /balance")
    static final class Balance extends RequestCommand {

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        boolean isDryRun;

        @Override
        protected void show(JsonNode response) {
            printHandOvers(this, response);
        }
    }

    @Command(
            name = "undrain",
            description = {
                "Makes a drained node eligible as master again.",
                "Run 'node balance' to move masters back to it."
            })
    @Request(
            route = "POST /nodes/{name}/undrain",
            columns = {"id", "drained"})
    static final class Undrain extends RequestCommand {

        @Parameters(paramLabel = "NODE", description = "Name of the node.")
        String name = "";
    }

    @Command(
            name = "join-token",
            aliases = "invite",
            description = {
                "Prints a join token, with which another node joins this cluster.",
                "Like 'waystation join-token create', it admits one node within a day."
            })
    @Request(route = "POST /invitations", text = "invitation")
    static final class JoinToken extends RequestCommand {}

    @Command(name = "log", description = "Prints the newest 500 entries of any node's log.")
    @Request(route = "GET /nodes/{name}/log", unsent = "words")
    static final class Log extends RequestCommand {

        @Parameters(index = "0", paramLabel = "NODE", description = "Name of the node.")
        String name = "";

        @Parameters(
                index = "1..*",
                paramLabel = "WORD",
                description = "Prints only entries that contain all these words.")
        String[] words = {};

        @Override
        protected Map<String, ?> computedFields() {
            return Map.of("words", String.join(" ", words));
        }

        @Override
        protected void show(JsonNode log) {
            if (isJson()) {
                print(log);
            } else {
                log.asText().lines().forEach(out()::println);
                out().flush();
            }
        }
    }
}
