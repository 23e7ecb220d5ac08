package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.Table;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The subcommands of {@code waystation client-user} that rotate secret keys. */
final class ClientKeyCommands {

    private ClientKeyCommands() {}

    private static String unknownNodes(JsonNode rotation) {
        return rotation.path("unknownNodes")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining("+"));
    }

    @Command(
            name = "rotate-key",
            description = {
                "Gives a client user a new secret key and prints its keys.",
                "The previous key stays valid until 'retire-key', or for --valid-hours."
            })
    @Request(
            route = "POST /client-users/{name}/rotate-key",
            unsent = {"validHours", "keys"})
    static final class Rotate extends RequestCommand {

        @Parameters(paramLabel = "ACCESS_KEY", description = "Access key of the client user.")
        String name = "";

        @Option(
                names = "--valid-hours",
                paramLabel = "HOURS",
                converter = DurationIn.Hours.class,
                description =
                        "How long the previous key stays valid. 0 invalidates all earlier keys at"
                                + " once.")
        @Nullable Integer validHours;

        @Option(
                names = "--replace",
                description =
                        "Redoes a rotation in progress: invalidates its new key and keeps the"
                                + " previous one.")
        boolean replace;

        @Option(
                names = "--keys",
                paramLabel = "FILE",
                description =
                        "File with the new secret key, which a terminal does not show. If omitted,"
                                + " one is generated.")
        @Nullable Path keys;

        @Override
        protected Map<String, ?> computedFields() {
            Map<String, Object> body = new HashMap<>();

            if (validHours != null) {
                body.put("previousValidSeconds", Duration.ofHours(validHours).toSeconds());
            }
            if (keys != null) {
                body.put("secretKey", ClientUserCommand.secretKey(keys));
            }
            return body;
        }

        @Override
        protected void show(JsonNode rotated) {
            ClientUserCommand.printKeys(this, rotated, keys);
        }
    }

    @Command(
            name = "rotations",
            description =
                    "Lists the client users whose previous secret key is valid, and its last use.")
    @Request(route = "GET /key-rotations")
    static final class Rotations extends RequestCommand {
        @Override
        protected void show(JsonNode rotations) {
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            for (JsonNode rotation : rotations) {
                String unknown = unknownNodes(rotation);
                rows.addObject()
                        .put("accessKey", rotation.path("accessKey").asText())
                        .put("expires", Table.time(rotation.path("expiresAtMs"), "never"))
                        .put(
                                "lastUsed",
                                Table.time(
                                        rotation.path("lastUsedMs"),
                                        unknown.isEmpty() ? "" : "unknown"))
                        .put("address", rotation.at("/clients/0/address").asText())
                        .put("observedSince", Table.time(rotation.path("observedSinceMs"), ""))
                        .put("unknownNodes", unknown);
            }
            print(
                    isJson() ? rotations : rows,
                    "accessKey",
                    "expires",
                    "lastUsed",
                    "address",
                    "observedSince",
                    "unknownNodes");
        }
    }

    @Command(name = "retire-key", description = "Invalidates a client user's previous secret key.")
    @Request(route = "DELETE /client-users/{name}/previous-key")
    static final class Retire extends RequestCommand {

        @Parameters(paramLabel = "ACCESS_KEY", description = "Access key of the client user.")
        String name = "";

        @Option(
                names = "--dry-run",
                description =
                        "Lists the addresses that have used the key without changing anything.")
        boolean isDryRun;

        @Override
        protected void show(JsonNode rotation) {
            if (!isDryRun) {
                super.show(rotation);
                return;
            }

            if (isJson()) {
                out().println(rotation);
                out().flush();
                return;
            }
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            for (JsonNode use : rotation.path("clients")) {
                rows.addObject()
                        .put("address", use.path("address").asText())
                        .put("lastUsed", Table.time(use.path("lastUsedMs"), ""));
            }
            print(rows, "address", "lastUsed");
            err().println("Observed since " + Table.time(rotation.path("observedSinceMs"), "-"));
            if (!unknownNodes(rotation).isEmpty()) {
                err().println(
                                "waystation: warning: the list lacks the clients of "
                                        + unknownNodes(rotation));
            }
            err().flush();
        }
    }
}
