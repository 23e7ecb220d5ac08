package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.api.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

@Command(
        name = "voter",
        description =
                "Nodes that vote about who is master: which they are; let more vote, or fewer.",
        subcommands = {
            VoterCommand.ListAll.class,
            VoterCommand.Add.class,
            VoterCommand.Remove.class
        })
public final class VoterCommand extends CommandGroup {

    private static final String PATH = "/voters";

    @Command(name = "list", description = "Nodes that vote, and those that shall.")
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
                "Lets nodes vote that do not, one after the other, while everything goes on.",
                "Three voters bear the loss of one, five that of two. Say all at once: two bear",
                "none, so that the cluster is no safer until the third votes."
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
                "Takes the vote from nodes, one after the other, while everything goes on.",
                "Do it before a node goes for good; more than half of the others have to run."
            })
    static final class Remove extends ChangeCommand {
        @Override
        public void run(ApiClient client) {
            change(client, "remove");
        }
    }

    /** Changes who votes, or only says what that means. */
    abstract static class ChangeCommand extends ConsoleCommand {

        @Parameters(paramLabel = "NODE", arity = "1..*")
        private List<String> nodes = List.of();

        @Option(names = "--dry-run", description = "Only says what it would mean.")
        private boolean isDryRun;

        final void change(ApiClient client, String what) {
            String path = PATH + "/" + ApiClient.encoded(String.join(",", nodes)) + "/" + what;
            if (isDryRun) {
                printOne(client.get(path), "voters", "mayFail", "effect", "obstacle");
            } else {
                printVoters(this, client.post(path, Map.of()));
            }
        }
    }
}
