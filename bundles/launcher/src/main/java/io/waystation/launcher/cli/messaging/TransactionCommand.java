package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code waystation transaction} command and its subcommands. */
@Command(
        name = "transaction",
        description = "Manages the transactional messages that have no outcome.",
        subcommands = {
            TransactionCommand.ListOpen.class,
            TransactionCommand.Commit.class,
            TransactionCommand.Discard.class
        })
public final class TransactionCommand extends CommandGroup {
    private static final String GROUP = "Producer group.";
    private static final String ID = "Transaction, as the list shows it.";
    private static final String ALL =
            "Selects all of the group's transactions that are overdue or set aside.";

    @Command(
            name = "list",
            description = "Lists the oldest open transactions of all broker groups.")
    @Request(
            route = "GET /transactions",
            rows = "transactions",
            columns = {"id", "state", "producerGroup", "topic", "messageId", "keys", "sentAtMs"})
    static final class ListOpen extends RequestCommand {
        @Parameters(
                paramLabel = "GROUP",
                arity = "0..1",
                description = "Producer group. By default, all.")
        @Nullable String producerGroup;

        @Override
        protected void show(JsonNode response) {
            super.show(response);
            if (response.path("hasMore").asBoolean()) {
                err().println("There may be more transactions. Only the oldest are listed.");
                err().flush();
            }
        }
    }

    @Command(name = "commit", description = "Delivers the messages of open transactions.")
    @Request(route = "POST /transactions/commit", columns = "transactions")
    static final class Commit extends RequestCommand {
        @Parameters(index = "0", paramLabel = "GROUP", description = GROUP)
        String producerGroup = "";

        @Parameters(index = "1", paramLabel = "ID", arity = "0..1", description = ID)
        @Nullable String id;

        @Option(names = "--all", description = ALL)
        boolean all;
    }

    @Command(
            name = "discard",
            description =
                    "Rolls back open transactions, so that their messages are never delivered.")
    @Request(route = "POST /transactions/discard", yes = "acceptLoss", columns = "transactions")
    static final class Discard extends RequestCommand {
        @Parameters(index = "0", paramLabel = "GROUP", description = GROUP)
        String producerGroup = "";

        @Parameters(index = "1", paramLabel = "ID", arity = "0..1", description = ID)
        @Nullable String id;

        @Option(names = "--all", description = ALL)
        boolean all;

        @Option(names = "--yes", description = "Confirms the loss of the messages.")
        boolean yes;
    }
}
