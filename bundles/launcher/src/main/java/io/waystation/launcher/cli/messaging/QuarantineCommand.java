package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.internal.file.DurableFiles;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The {@code waystation quarantine} command and its subcommands. */
@Command(
        name = "quarantine",
        description =
                "Manages the log tails and stores that failovers, rebuilds and removals took out of"
                        + " use.",
        subcommands = {
            QuarantineCommand.ListTails.class,
            QuarantineCommand.Export.class,
            QuarantineCommand.Republish.class,
            QuarantineCommand.Remove.class
        })
public final class QuarantineCommand extends CommandGroup {
    private static final String PATH = "/quarantine";
    private static final String NEXT = "next";
    private static final String ID =
            "Id shown by 'quarantine list'; ID@NODE for an entry of any node.";

    private static String path(String id) {
        return PATH + "/" + ApiClient.encoded(id);
    }

    @Command(
            name = "list",
            description = "Lists the quarantined log tails and stores of all nodes.")
    @Request(route = "GET /quarantine-overview")
    static final class ListTails extends RequestCommand {
        private static final String[] COLUMNS = {
            "id",
            "group",
            "keptAt",
            "term",
            "cutByTerm",
            "firstIndex",
            "lastIndex",
            "messages",
            "topics",
            "bytes",
            "node",
            "cause",
            "detail"
        };

        @Override
        protected void show(JsonNode overview) {
            print(overview.path("entries"), COLUMNS);
            for (JsonNode missing : overview.path("missingNodes")) {
                err().println("Warning: the list lacks the quarantine of node " + missing.asText());
            }
        }
    }

    /** Base class of commands that operate on one quarantine entry. */
    abstract static class EntryCommand extends ConsoleCommand {
        @Parameters(paramLabel = "ID", description = ID)
        private String id = "";

        final String id() {
            return id;
        }
    }

    @Command(
            name = "export",
            description = {
                "Exports the messages to DIR/messages.jsonl.",
                "Each line is a JSON object with a Base64 body."
            })
    static final class Export extends EntryCommand {
        private static final String FILE = "messages.jsonl";
        private static final FileAttribute<?> OWNER_ONLY =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

        @Option(
                names = "--out",
                paramLabel = "DIR",
                required = true,
                description = "An empty or new local directory.")
        private Path out = Path.of("");

        @Override
        public void run(ApiClient client) {
            try {
                requireEmptyDirectory();
                Path target = out.resolve(FILE);
                Path part = out.resolve(FILE + ".part");
                long messages = 0;
                // Fetch the first page before creating any files, because the entry may not exist.
                JsonNode page = fetchPage(client, 0);
                Files.createDirectories(out);
                Files.createFile(part, OWNER_ONLY);
                try (BufferedWriter writer = Files.newBufferedWriter(part)) {
                    messages += write(page, writer);
                    while (page.path(NEXT).asLong() >= 0) {
                        page = fetchPage(client, page.path(NEXT).asLong());
                        messages += write(page, writer);
                    }
                }
                // Fsync the export, because the operator may delete the quarantined messages right
                // afterwards.
                DurableFiles.fsync(part);
                DurableFiles.move(part, target);
                printResult(target, messages);
                String omission = page.path("omission").asText();
                if (!omission.isEmpty()) {
                    throw new StartException(
                            "The export is incomplete: "
                                    + omission
                                    + ". "
                                    + target
                                    + " has the intact messages");
                }
            } catch (IOException e) {
                throw new StartException("The directory " + out + " cannot be written: " + e, e);
            }
        }

        private void requireEmptyDirectory() throws IOException {
            if (Files.exists(out)) {
                try (Stream<Path> entries = Files.list(out)) {
                    if (entries.findAny().isPresent()) {
                        throw new StartException(
                                out + " is not empty: choose an empty or new directory");
                    }
                }
            }
        }

        private JsonNode fetchPage(ApiClient client, long from) {
            return client.get(path(id()) + "/messages?from=" + from);
        }

        private static int write(JsonNode page, BufferedWriter writer) throws IOException {
            JsonNode messages = page.path("messages");
            for (JsonNode message : messages) {
                writer.write(message.toString());
                writer.write('\n');
            }
            return messages.size();
        }

        private void printResult(Path file, long messages) {
            ObjectNode done = JsonNodeFactory.instance.objectNode();
            done.put("id", id()).put("messages", messages).put("file", file.toString());
            printOne(done, "id", "messages", "file");
        }
    }

    @Command(
            name = "republish",
            description = {
                "Appends the quarantined messages to their queues.",
                "Messages whose producer-assigned id is already stored are skipped, so the command"
                    + " can be repeated. Scheduled messages are republished once they are due, and"
                    + " transactional ones if they were committed. Retries and dead letters return"
                    + " to their consumer group. Open transactions become half messages again,"
                    + " which a transaction check resolves."
            })
    static final class Republish extends EntryCommand {
        @Option(
                names = "--dry-run",
                description = "Shows the outcome for each topic without changing anything.")
        private boolean isDryRun;

        @Option(
                names = "--jms",
                description =
                        "Republishes the JMS messages instead. One that its sender has resent"
                                + " arrives twice.")
        private boolean isJms;

        @Override
        public void run(ApiClient client) {
            Map<List<String>, Long> counts = new LinkedHashMap<>();
            long from = 0;
            while (from >= 0) {
                JsonNode page =
                        client.post(
                                path(id()) + (isJms ? "/republish-jms" : "/republish"),
                                Map.of("from", from, "preview", isDryRun));
                for (JsonNode count : page.path("counts")) {
                    counts.merge(
                            List.of(count.path("topic").asText(), count.path("result").asText()),
                            count.path("messages").asLong(),
                            Long::sum);
                }
                from = page.path(NEXT).asLong();
            }
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            counts.forEach((key, messages) ->
                    rows.addObject()
                            .put("topic", key.getFirst())
                            .put("messages", messages)
                            .put("result", key.getLast()));
            print(rows, "topic", "messages", "result");
        }
    }

    @Command(name = "remove", description = "Permanently deletes a quarantined log tail or store.")
    @Request(route = "DELETE /quarantine/{name}", yes = "acceptLoss")
    static final class Remove extends RequestCommand {
        @Parameters(paramLabel = "ID", description = ID)
        String name = "";

        @Option(names = "--yes", required = true, description = "Confirms the deletion.")
        boolean yes;
    }
}
