package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/** The {@code waystation client-certificate} command. */
@Command(
        name = "client-certificate",
        description = "Manages the authentication of clients by certificates.",
        subcommands = {
            ClientCertificateCommand.Status.class,
            ClientCertificateCommand.Mode.class,
            ClientCertificateCommand.Mapping.class,
            ClientCertificateCommand.AddAuthority.class,
            ClientCertificateCommand.RemoveAuthority.class,
            ClientCertificateCommand.UploadList.class,
            ClientCertificateCommand.RemoveList.class,
            ClientCertificateCommand.Test.class
        })
public final class ClientCertificateCommand extends CommandGroup {
    private static final String PATH = "/client-certificates";

    /** Base class of commands whose response is the status. */
    abstract static class StatusCommand extends RequestCommand {
        @Override
        protected void show(JsonNode status) {
            report(this, status);
        }
    }

    @Command(
            name = "status",
            description = "Shows the mode, the mapping, the trusted CAs and the revocation lists.")
    @Request(route = "GET /client-certificates")
    static final class Status extends StatusCommand {}

    @Command(name = "mode", description = "Sets the mode of all client ports without a restart.")
    static final class Mode extends ConsoleCommand {
        @Parameters(paramLabel = "MODE", description = "off, optional or required.")
        private String mode = "";

        @Option(
                names = "--dry-run",
                description = "Only lists the connections that the mode would close.")
        private boolean isDryRun;

        @Option(
                names = "--force",
                description = "Requires certificates even if connected clients have none.")
        private boolean isForced;

        @Override
        public void run(ApiClient client) {
            boolean isRequired = mode.strip().equalsIgnoreCase("required");
            if (isDryRun && !isRequired) {
                throw new StartException("--dry-run applies only to the mode required");
            }
            if (isDryRun || (isRequired && !isForced)) {
                JsonNode refused = client.get(PATH + "/refused");
                int total = refused.path("total").asInt();
                int unknown = refused.path("unknownNodes").size();
                if (isDryRun || total + unknown > 0) {
                    print(
                            isJson() ? refused : refused.path("connections"),
                            "node",
                            "protocol",
                            "clientId",
                            "user",
                            "address",
                            "tls",
                            "certificate");
                    String summary =
                            "Connections without a known certificate: %s. Nodes that did not respond: %s"
                                    .formatted(total, unknown);
                    if (!isDryRun) {
                        throw new StartException(
                                summary + ". Add --force to require certificates anyway");
                    }
                    err().println(summary);
                    err().flush();
                    return;
                }
            }
            report(this, client.put(PATH + "/mode", Map.of("mode", mode)));
        }
    }

    @Command(name = "mapping", description = "Sets how a certificate names its client user.")
    @Request(route = "PUT /client-certificates/mapping")
    static final class Mapping extends StatusCommand {
        @Parameters(
                paramLabel = "FIELD",
                description = "cn, subject, dns, email, uri, or none if access keys name the user.")
        String field = "";

        @Option(
                names = "--pattern",
                paramLabel = "REGEX",
                description = "Must match the whole field; its group is the user name.")
        String pattern = "";
    }

    @Command(
            name = "add-ca",
            description = "Trusts the CAs in a file to issue client certificates.")
    @Request(route = "POST /client-certificates/authorities", upload = "file")
    static final class AddAuthority extends StatusCommand {
        @Parameters(paramLabel = "FILE", description = "PEM, DER or PKCS #7, without keys.")
        Path file = Path.of("");
    }

    @Command(name = "remove-ca", description = "Stops trusting a CA, and disconnects its clients.")
    @Request(route = "DELETE /client-certificates/authorities/{id}")
    static final class RemoveAuthority extends StatusCommand {
        @Parameters(paramLabel = "ID", description = "The CA's id in 'status'.")
        String id = "";
    }

    @Command(
            name = "upload-crl",
            description = "Stores a CA's revocation list, and disconnects the revoked clients.")
    @Request(route = "POST /client-certificates/revocation-lists", upload = "file")
    static final class UploadList extends StatusCommand {
        @Parameters(paramLabel = "FILE", description = "PEM or DER.")
        Path file = Path.of("");
    }

    @Command(
            name = "remove-crl",
            description = "Deletes a revocation list, so that its certificates are accepted again.")
    @Request(route = "DELETE /client-certificates/revocation-lists/{id}")
    static final class RemoveList extends StatusCommand {
        @Parameters(paramLabel = "ID", description = "The list's id in 'status'.")
        String id = "";
    }

    @Command(
            name = "test",
            description =
                    "Verifies a client certificate. If it is refused, names the step and exits with"
                            + " 1.")
    @Request(route = "POST /client-certificates/test", upload = "file")
    static final class Test extends RequestCommand {
        @Parameters(
                paramLabel = "FILE",
                description = "The certificate and its issuers: PEM, DER or PKCS #7.")
        Path file = Path.of("");

        @Override
        protected void show(JsonNode result) {
            print(
                    isJson() ? result : JsonNodeFactory.instance.arrayNode().add(result),
                    "accepted",
                    "subject",
                    "user",
                    "failedStep",
                    "warnings");
            if (!result.path("accepted").asBoolean()) {
                throw new StartException(
                        "The %s check failed: %s"
                                .formatted(
                                        result.path("failedStep").asText(),
                                        result.path("reason").asText()));
            }
        }
    }

    private static void report(ConsoleCommand command, JsonNode status) {
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        rows.addObject()
                .put("item", "mode")
                .put("value", status.path("mode").asText())
                .put("note", status.path("tlsEnabled").asBoolean() ? "" : "TLS is disabled");
        rows.addObject()
                .put("item", "mapping")
                .put(
                        "value",
                        (status.path("field").asText() + " " + status.path("pattern").asText())
                                .strip())
                .put(
                        "note",
                        status.path("accessControl").asBoolean() ? "" : "access control is off");
        for (JsonNode authority : status.path("authorities")) {
            rows.addObject()
                    .put("item", "ca")
                    .put("id", authority.path("id").asText())
                    .put("value", authority.path("subject").asText())
                    .put("until", time(authority.path("expiresMs")));
        }
        for (JsonNode list : status.path("revocationLists")) {
            rows.addObject()
                    .put("item", "crl")
                    .put("id", list.path("id").asText())
                    .put("value", list.path("issuer").asText())
                    .put("until", time(list.path("nextUpdateMs")))
                    .put(
                            "note",
                            list.path("revoked").asInt()
                                    + " revoked"
                                    + (list.path("outdated").asBoolean() ? ", outdated" : ""));
        }
        command.print(command.isJson() ? status : rows, "item", "id", "value", "until", "note");
    }

    private static String time(JsonNode epochMs) {
        return epochMs.asLong() == 0 ? "" : Instant.ofEpochMilli(epochMs.asLong()).toString();
    }
}
