package io.waystation.launcher.cli.operation;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code waystation operation} command and its subcommands. */
@Command(
        name = "operation",
        description = "Lists, follows and cancels long operations, such as a repair or a backup.",
        subcommands = {
            OperationCommand.ListAll.class,
            OperationCommand.Wait.class,
            OperationCommand.Cancel.class
        })
public final class OperationCommand extends CommandGroup {

    @Command(
            name = "list",
            description = "Lists the operations in progress, and then the latest that have ended.")
    @Request(
            route = "GET /operations",
            columns = {"id", "type", "subject", "state", "user", "owner", "step"})
    static final class ListAll extends RequestCommand {}

    @Command(
            name = "wait",
            description = {
                "Prints an operation's steps until it ends.",
                "Exits with 1 if it fails or is cancelled, or the node is unreachable for"
                        + " --timeout."
            })
    static final class Wait extends ConsoleCommand {
        @Parameters(paramLabel = "ID", description = "Id of the operation.")
        private String id = "";

        @Override
        public void run(ApiClient client) {
            // An unknown id must fail now, and not count as an outage.
            JsonNode _ = client.get("/operations/" + ApiClient.encoded(id));
            try (OperationWait wait = new OperationWait(this, client)) {
                printOne(wait.operation(id), "id", "type", "subject", "state", "step");
            }
        }
    }

    @Command(
            name = "cancel",
            description = "Cancels an operation. The steps that it has completed stay in effect.")
    @Request(
            route = "POST /operations/{id}/cancel",
            columns = {"id", "type", "subject", "state", "step"})
    static final class Cancel extends RequestCommand {
        @Parameters(paramLabel = "ID", description = "Id of the operation.")
        String id = "";
    }
}
