package io.waystation.launcher.cli.lifecycle.setup;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/** The {@code waystation join-token} command and its subcommands. */
@Command(
        name = "join-token",
        description = "Manages join tokens that expire and hold no cluster secret.",
        subcommands = {
            JoinTokenCommand.Create.class,
            JoinTokenCommand.ListAll.class,
            JoinTokenCommand.Revoke.class,
            JoinTokenCommand.Redeem.class
        })
public final class JoinTokenCommand extends CommandGroup {

    @Command(name = "create", description = "Prints a new token for 'waystation join'.")
    @Request(route = "POST /join-tokens", text = "joinToken")
    static final class Create extends RequestCommand {
        @Option(
                names = "--minutes",
                paramLabel = "MINUTES",
                converter = DurationIn.Minutes.class,
                description = "How long it is valid: one day by default, at most 30 days.")
        @Nullable Integer minutes;
    }

    @Command(name = "list", description = "Lists the valid tokens.")
    @Request(
            route = "GET /join-tokens",
            columns = {"id", "createdBy", "createdMs", "expiresMs", "lastUsedBy"})
    static final class ListAll extends RequestCommand {}

    @Command(
            name = "revoke",
            description = "Revokes a token. Nodes that have used it stay in the cluster.")
    @Request(route = "DELETE /join-tokens/{id}")
    static final class Revoke extends RequestCommand {
        @Parameters(paramLabel = "ID", description = "Id of the token.")
        String id = "";
    }

    @Command(
            name = "redeem",
            description =
                    "Gives this running node its cluster's secret, after it has missed a rotation.")
    @Request(route = "POST /join-tokens/redeem", unsent = "joinToken")
    static final class Redeem extends RequestCommand {
        @Parameters(
                paramLabel = "JOIN_TOKEN",
                description = "A new token from another node; '-' reads it from standard input.")
        String joinToken = "";

        @Override
        protected Map<String, ?> computedFields() {
            try {
                return Map.of("joinToken", JoinCommand.read(joinToken));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
