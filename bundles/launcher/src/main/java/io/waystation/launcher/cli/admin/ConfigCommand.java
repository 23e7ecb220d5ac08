package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.drill.api.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Table;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

@Command(
        name = "config",
        description = "The cluster's configuration document: look, change, history, roll back.",
        subcommands = {
            ConfigCommand.Show.class,
            ConfigCommand.Set.class,
            ConfigCommand.History.class,
            ConfigCommand.Rollback.class
        })
public final class ConfigCommand extends CommandGroup {

    private static final String PATH = "/configuration";

    @Command(
            name = "show",
            description = {
                "Each value that there can be: what is desired, and what each node goes by.",
                "Without a desired value a node goes by its own settings."
            })
    static final class Show extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            JsonNode state = client.get(PATH);
            if (isJson()) {
                print(state);
                return;
            }
            out().println("Revision " + state.path("revision").asLong());
            Table table = new Table("key", "desired", "actual", "legal");
            for (JsonNode entry : state.path("entries")) {
                table.row(
                        entry.path("key").asText(),
                        orNone(entry.path("desired")),
                        actual(entry.path("actual")),
                        entry.path("legal").asText());
            }
            out().print(table.text());
            out().flush();
        }

        private static String actual(JsonNode byNode) {
            StringBuilder text = new StringBuilder();
            byNode.properties()
                    .forEach(
                            node ->
                                    text.append(text.isEmpty() ? "" : " ")
                                            .append(node.getKey())
                                            .append('=')
                                            .append(orNone(node.getValue())));
            return text.toString();
        }
    }

    private static String orNone(JsonNode text) {
        return text.asText().isEmpty() ? "-" : text.asText();
    }

    /** Makes a change, or only says what it would do. */
    abstract static class Change extends ConsoleCommand {

        @Option(names = "--dry-run", description = "Only says what it would do.")
        private boolean isDryRun;

        @Option(
                names = "--revision",
                paramLabel = "SEEN",
                description = {
                    "The revision that you looked at: refused when others have changed it since.",
                    "Not given: the one that there is now."
                })
        private @Nullable Long seen;

        final void make(ApiClient client, String path, Map<String, ?> what) {
            Map<String, Object> body = new HashMap<>(what);
            if (isDryRun) {
                body.put("preview", true);
                show(client.post(path, body));
                return;
            }
            body.put("seen", seen == null ? client.get(PATH).path("revision").asLong() : seen);
            JsonNode made = client.post(path, body);
            if (isJson()) {
                print(made);
            } else {
                out().println("Revision " + made.path("revision").asLong());
                out().flush();
            }
        }

        private void show(JsonNode plan) {
            if (isJson()) {
                print(plan);
                return;
            }
            print(plan.path("changes"), "key", "before", "after");
            plan.path("effects").forEach(effect -> out().println(effect.asText()));
            out().flush();
        }
    }

    @Command(name = "set", description = "Changes values, all of them in one revision.")
    static final class Set extends Change {

        @Parameters(
                paramLabel = "KEY=VALUE",
                arity = "1..*",
                description = "Such as group.g1.minInSync=2. KEY= takes the value away.")
        private Map<String, String> values = Map.of();

        @Override
        public void run(ApiClient client) {
            make(client, PATH, Map.of("changes", new TreeMap<>(values)));
        }
    }

    @Command(name = "rollback", description = "Makes it what it was, in a new revision.")
    static final class Rollback extends Change {

        @Parameters(paramLabel = "REVISION")
        private long revision;

        @Override
        public void run(ApiClient client) {
            make(client, PATH + "/roll-back", Map.of("to", revision));
        }
    }

    @Command(name = "history", description = "The revisions that are kept, newest first.")
    static final class History extends ConsoleCommand {
        @Override
        public void run(ApiClient client) {
            JsonNode history = client.get(PATH + "/history");
            print(isJson() ? history : lines(history), "revision", "time", "author", "changes");
        }

        private static ArrayNode lines(JsonNode history) {
            ArrayNode lines = JsonNodeFactory.instance.arrayNode();
            for (JsonNode revision : history) {
                ArrayNode changes = JsonNodeFactory.instance.arrayNode();
                revision.path("changes")
                        .forEach(
                                change ->
                                        changes.add(
                                                change.path("key").asText()
                                                        + ":"
                                                        + orNone(change.path("before"))
                                                        + ">"
                                                        + orNone(change.path("after"))));
                lines.addObject()
                        .put("revision", revision.path("number").asLong())
                        .put(
                                "time",
                                Instant.ofEpochMilli(revision.path("timeMs").asLong()).toString())
                        .put("author", revision.path("author").asText())
                        .set("changes", changes);
            }
            return lines;
        }
    }
}
