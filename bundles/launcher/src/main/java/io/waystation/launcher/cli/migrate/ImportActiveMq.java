package io.waystation.launcher.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.host.FileErrors;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The {@code waystation migrate activemq} command. */
@Command(
        name = "activemq",
        description = {
            "Imports the users, permissions, destinations, policies and routes of ActiveMQ Classic,"
                    + " and installs its protocols.",
            "Reports each element as taken over, different or unsupported. Reads only the given"
                    + " files, and can be repeated. Requires --user."
        })
final class ImportActiveMq extends ConsoleCommand {
    private static final int BYTES_MAX = 2 << 20;

    @Parameters(
            arity = "1..*",
            paramLabel = "FILE",
            description =
                    "activemq.xml, and the files that it needs: login.config, properties files and"
                            + " imported XML.")
    private List<Path> files = List.of();

    @Option(
            names = "--dry-run",
            description = "Only assesses the files. Exits with 1 if the import would be refused.")
    private boolean isDryRun;

    @Option(
            names = "--definitions",
            description = "Prints the definitions file instead of the report, and changes nothing.")
    private boolean printsDefinitions;

    @Option(
            names = "--force",
            description = "Accepts that clients gain the access that --dry-run lists.")
    private boolean force;

    @Override
    public void run(ApiClient client) {
        JsonNode assessment =
                client.post(
                        "/activemq/import",
                        Map.of(
                                "files",
                                read(),
                                "preview",
                                isDryRun || printsDefinitions,
                                "force",
                                force));
        if (printsDefinitions && !isJson()) {
            out().append(assessment.path("definitions").asText()).flush();
            assessment
                    .path("obstacles")
                    .forEach(risk -> err().println("waystation: warning: " + risk.asText()));
            err().flush();
            return;
        }
        if (!isJson()) {
            print(assessment.path("items"), "file", "line", "result", "element", "detail");
        }
        MigrateCommand.report(this, assessment);
    }

    private Map<String, String> read() {
        Map<String, String> contents = new LinkedHashMap<>();
        int bytesLeft = BYTES_MAX;
        for (Path file : files) {
            if (Files.isDirectory(file)) {
                throw invalid(file + " is a directory; name its files instead");
            }
            try (InputStream in = Files.newInputStream(file)) {
                byte[] content = in.readNBytes(bytesLeft + 1);
                bytesLeft -= content.length;
                String name = String.valueOf(file.getFileName());
                if (bytesLeft < 0) {
                    throw invalid("With " + file + ", the files are larger than 2 MiB");
                }
                if (contents.put(name, Base64.getEncoder().encodeToString(content)) != null) {
                    throw invalid("Two files have the name " + name);
                }
            } catch (IOException e) {
                throw invalid(FileErrors.describe(e));
            }
        }
        return contents;
    }

    private static ConfigurationException invalid(String problem) {
        return new ConfigurationException(List.of(problem));
    }
}
