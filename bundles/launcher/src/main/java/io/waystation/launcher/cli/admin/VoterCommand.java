package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/** The {@code waystation voter} command and its subcommands. */
@Command(
        name = "voter",
        description = "Manages the voters of the controller, which elects masters.",
        subcommands = {
            VoterCommand.ListAll.class,
            VoterCommand.Add.class,
            VoterCommand.Remove.class
        })
public final class VoterCommand extends CommandGroup {

    private static final String PATH = "/voters";

    @Command(name = "list", description = "Lists the current and the desired voters.")
    static final class ListAll extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            printVoters(this, client.get(PATH));
        }
    }

    private static void printVoters(ConsoleCommand command, JsonNode voters) {
        command.print(voters, "node", "votes", "wanted", "leader");
    }

    @Command(
            name = "add",
            description = {
                "Adds voters without interrupting the cluster.",
                "Three voters tolerate one failure and five tolerate two. Two tolerate none, so go"
                        + " from one to three in a single command."
            })
    static final class Add extends ChangeCommand {
        @Override
        public void run(ApiClient client) {
            change(client, "add");
        }
    }

    @Command(
            name = "remove",
            description = {
                "Removes voters without interrupting the cluster.",
                "Do this before retiring a node. A majority of the remaining voters must be"
                        + " running."
            })
    static final class Remove extends ChangeCommand {
        @Override
        public void run(ApiClient client) {
            change(client, "remove");
        }
    }

    /**
     * Base class of commands that change the voter set, or preview the change with {@code
     * --dry-run}.
     */
    abstract static class ChangeCommand extends ConsoleCommand {

        @Parameters(paramLabel = "NODE", arity = "1..*", description = "Name of the node.")
        private List<String> nodes = List.of();

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        private boolean isDryRun;

        final void change(ApiClient client, String action) {
            String path = PATH + "/" + ApiClient.encoded(String.join(",", nodes)) + "/" + action;
            if (isDryRun) {
                printOne(client.get(path), "voters", "mayFail", "effect", "obstacle");
            } else {
                printVoters(this, client.post(path, Map.of()));
            }
        }
    }
}
