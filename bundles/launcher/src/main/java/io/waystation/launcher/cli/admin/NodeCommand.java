package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.api.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

@Command(
        name = "node",
        description = "Nodes of the cluster: which there are, and which of them are masters.",
        subcommands = {
            NodeCommand.List.class,
            NodeCommand.Invite.class,
            NodeCommand.HandOver.class,
            NodeCommand.Balance.class,
            NodeCommand.Drain.class,
            NodeCommand.Undrain.class,
            RestartCommand.class
        })
public final class NodeCommand extends CommandGroup {

    @Command(name = "list", description = "The nodes of the cluster.")
    static final class List extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            print(
                    client.get("/nodes"),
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
                    "hosted");
        }
    }

    @Command(
            name = "hand-over",
            description = {
                "Hands over every group of which a node is master, one after the other.",
                "It may be elected again: stop it, or hand over again after that.",
                "Exit code 1: some could not be handed over."
            })
    static final class HandOver extends ConsoleCommand {

        @Parameters(paramLabel = "NODE")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            JsonNode done =
                    client.post("/nodes/" + ApiClient.encoded(node) + "/hand-over", Map.of());
            printHandOvers(this, done);
        }
    }

    /** Ends with exit code 1 when one of them did not come about. */
    private static void printHandOvers(ConsoleCommand command, JsonNode done) {
        command.print(done, "group", "from", "to", "obstacle");
        for (JsonNode each : done) {
            if (!each.path("possible").asBoolean()) {
                throw new StartException("Group " + each.path("group").asText() + " stays");
            }
        }
    }

    @Command(
            name = "drain",
            description = {
                "Keeps a node from being master of anything until 'undrain', also after restarts.",
                "It hands over what it is master of. Refused with the reason where no other",
                "replica could take over. Exit code 1: some could not be handed over yet."
            })
    static final class Drain extends ConsoleCommand {

        @Parameters(paramLabel = "NODE")
        private String node = "";

        @Option(names = "--dry-run", description = "Only says what it would do.")
        private boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            String path = "/nodes/" + ApiClient.encoded(node) + "/drain";
            printHandOvers(this, isDryRun ? client.get(path) : client.post(path, Map.of()));
        }
    }

    @Command(
            name = "balance",
            description = {
                "Spreads masters over the nodes by hand-overs, one after the other: for after a",
                "restart of nodes. Exit code 1: some could not be handed over."
            })
    static final class Balance extends ConsoleCommand {

        @Option(names = "--dry-run", description = "Only says what it would do.")
        private boolean isDryRun;

        @Override
        public void run(ApiClient client) {
            String path = "/balance";
            printHandOvers(this, isDryRun ? client.get(path) : client.post(path, Map.of()));
        }
    }

    @Command(
            name = "undrain",
            description = {
                "Lets a node be master again. It becomes it by an election, or by hand-over:",
                "'node balance' spreads masters as before."
            })
    static final class Undrain extends ConsoleCommand {

        @Parameters(paramLabel = "NODE")
        private String node = "";

        @Override
        public void run(ApiClient client) {
            print(
                    client.post("/nodes/" + ApiClient.encoded(node) + "/undrain", Map.of()),
                    "id",
                    "drained");
        }
    }

    @Command(
            name = "invite",
            description = {
                "Prints an invitation with which another node joins this cluster.",
                "It contains the cluster secret."
            })
    static final class Invite extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            JsonNode response = client.post("/invitations", Map.of());
            out().println(isJson() ? response : response.path("invitation").asText());
            out().flush();
        }
    }
}
