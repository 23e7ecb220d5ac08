package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/** The {@code waystation connection} command and its subcommands. */
@Command(
        name = "connection",
        description = "Lists and closes the client connections of all nodes.",
        subcommands = {ConnectionCommand.ListConnections.class, ConnectionCommand.Disconnect.class})
public final class ConnectionCommand extends CommandGroup {

    @Command(
            name = "list",
            description =
                    "Lists the remoting, JMS and gRPC connections, with their rates per second.")
    @Request(
            route = "GET /connections",
            unsent = "order",
            rows = "connections",
            columns = {
                "node",
                "id",
                "protocol",
                "version",
                "user",
                "address",
                "zone",
                "tls",
                "requestsPerSecond",
                "bytesInPerSecond",
                "bytesOutPerSecond",
                "clientId"
            })
    static final class ListConnections extends RequestCommand {

        @Option(
                names = "--filter",
                paramLabel = "WORDS",
                description =
                        "Shows only the connections that contain every word, such as 'jms east'.")
        String filter = "";

        @Option(
                names = "--order",
                paramLabel = "ORDER",
                defaultValue = "oldest",
                description = "oldest, newest, requests, bytes-in or bytes-out (${DEFAULT-VALUE}).")
        String order = "";

        @Option(
                names = "--offset",
                paramLabel = "NUMBER",
                defaultValue = "0",
                description = "Connections to skip (${DEFAULT-VALUE}).")
        int offset;

        @Option(
                names = "--limit",
                paramLabel = "NUMBER",
                defaultValue = "100",
                description = "Connections to show (${DEFAULT-VALUE}).")
        int limit;

        @Override
        protected Map<String, ?> computedFields() {
            return Map.of("order", order.replace('-', '_'));
        }

        @Override
        protected void show(JsonNode page) {
            super.show(page);
            JsonNode rows = page.path("connections");
            if (rows.size() < page.path("total").asInt()) {
                err().println(
                                "Showing "
                                        + rows.size()
                                        + " of "
                                        + page.path("total").asInt()
                                        + " connections; see --offset and --limit.");
            }
            for (JsonNode unknown : page.path("unknownNodes")) {
                err().println(
                                "Warning: the connections of node "
                                        + unknown.path("node").asText()
                                        + " are unknown: "
                                        + unknown.path("reason").asText());
            }
        }
    }

    @Command(
            name = "disconnect",
            description = "Closes a connection. Its client may connect again.")
    @Request(route = "DELETE /connections/{node}/{id}")
    static final class Disconnect extends RequestCommand {

        @Parameters(
                index = "0",
                paramLabel = "NODE",
                description = "Node shown by 'connection list'.")
        String node = "";

        @Parameters(index = "1", paramLabel = "ID", description = "Id shown by 'connection list'.")
        String id = "";
    }
}
