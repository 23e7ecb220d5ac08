package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/** The {@code waystation tls} command, which manages the cluster's TLS mode and CA. */
@Command(
        name = "tls",
        description = "Shows and changes the cluster's TLS mode and CA.",
        subcommands = {
            TlsCommand.Status.class,
            TlsCommand.Mode.class,
            TlsCommand.Authorities.class,
            TlsCommand.Prepare.class,
            TlsCommand.Activate.class
        })
public final class TlsCommand extends CommandGroup {
    @Command(name = "status", description = "Shows the mode and the certificates of each node.")
    @Request(route = "GET /tls")
    static final class Status extends RequestCommand {
        @Override
        protected void show(JsonNode status) {
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            status.path("authorities").forEach(authority -> addRow(rows, status, authority));
            for (JsonNode node : status.path("nodes")) {
                node.path("certificates").forEach(certificate -> addRow(rows, node, certificate));
                if (node.path("certificates").isEmpty()) {
                    rows.add(node);
                }
            }
            if (!status.path("mode").asText().equals("disabled")) {
                status.path("unreported")
                        .forEach(node ->
                                rows.addObject()
                                        .put("node", node.asText())
                                        .put("problem", "not connected"));
            }
            print(
                    isJson() ? status : rows,
                    "node",
                    "mode",
                    "use",
                    "subject",
                    "hosts",
                    "expires",
                    "problem");
            if (!isJson() && !isPiped()) {
                printRoutes(status);
            }
        }

        private void printRoutes(JsonNode status) {
            PrintWriter out = out();
            for (JsonNode node : status.path("nodes")) {
                String state = node.path("routeExchange").asText("unknown");
                if (!state.equals("none")) {
                    out.println("Route exchange on " + node.path("node").asText() + ": " + state);
                }
            }
            out.flush();
        }

        private static void addRow(ArrayNode rows, JsonNode node, JsonNode certificate) {
            rows.addObject()
                    .put("node", node.path("node").asText())
                    .put("mode", node.path("mode").asText())
                    .put("problem", node.path("problem").asText())
                    .put("use", certificate.path("use").asText())
                    .put("subject", certificate.path("subject").asText())
                    .put(
                            "expires",
                            Instant.ofEpochMilli(certificate.path("expiresMs").asLong()).toString())
                    .set("hosts", certificate.path("hosts"));
        }
    }

    @Command(name = "mode", description = "Sets the TLS mode of all nodes without a restart.")
    @Request(route = "PUT /tls/mode")
    static final class Mode extends RequestCommand {
        @Parameters(
                paramLabel = "MODE",
                description =
                        "disabled, permissive (TLS and plaintext) or enforcing (disconnects"
                                + " plaintext clients).")
        String mode = "";

        @Override
        protected void show(JsonNode status) {
            report(
                    this,
                    status,
                    "TLS is "
                            + status.path("mode").asText()
                            + ". 'waystation tls status' shows each node.");
        }
    }

    @Command(
            name = "ca",
            description = "Prints the certificates that clients should trust, as PEM.")
    @Request(route = "GET /tls")
    static final class Authorities extends RequestCommand {
        @Override
        protected void show(JsonNode status) {
            String pem = status.path("trustPem").asText();
            if (pem.isEmpty()) {
                throw new StartException(
                        "There is no CA yet: run 'waystation tls mode permissive'");
            }
            report(this, status, pem.strip());
        }
    }

    @Command(
            name = "prepare-ca",
            description = "Generates or imports the next CA and adds it to 'tls ca'.")
    static final class Prepare extends ConsoleCommand {
        @Option(
                names = "--import",
                paramLabel = "FILE",
                description =
                        "An issuing CA: PEM, PKCS #12 or JKS. Its key is copied to every node.")
        private @Nullable Path file;

        @Option(
                names = "--key",
                paramLabel = "FILE",
                description = "PEM file with its private key, if that is separate.")
        private @Nullable Path key;

        @Option(
                names = "--password-file",
                paramLabel = "FILE",
                description = "File whose first line is the password of the key.")
        private @Nullable Path passwordFile;

        @Override
        public void run(ApiClient client) {
            if (file == null && (key != null || passwordFile != null)) {
                throw new StartException("--key and --password-file require --import");
            }
            String pem =
                    file == null
                            ? ""
                            : new TlsFiles(file, key, passwordFile)
                                    .read("--import")
                                    .identity()
                                    .pem();
            report(
                    this,
                    client.post("/tls/prepare-ca", Map.of("pem", pem)),
                    "The next CA is prepared. Give clients the output of 'waystation tls ca', then"
                            + " run 'waystation tls activate-ca'.");
        }
    }

    @Command(name = "activate-ca", description = "Switches all nodes to the prepared CA.")
    @Request(route = "POST /tls/activate-ca")
    static final class Activate extends RequestCommand {

        @Override
        protected void show(JsonNode response) {
            report(this, response, "The new CA is active. Open connections continue.");
        }
    }

    private static void report(ConsoleCommand command, JsonNode status, String text) {
        PrintWriter out = command.out();
        out.println(command.isJson() ? status.toString() : text);
        out.flush();
    }
}
