package io.waystation.launcher.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The {@code waystation plugin} command and its subcommands. */
@Command(
        name = "plugin",
        description = "Lists, installs and removes the plugins of all nodes.",
        subcommands = {
            PluginCommand.ListAll.class,
            PluginCommand.Install.class,
            PluginCommand.Remove.class
        })
public final class PluginCommand extends CommandGroup {
    private static final String PATH = "/cluster-plugins";

    @Command(name = "list", description = "Lists each node's version of every plugin.")
    @Request(route = "GET /cluster-plugins")
    static final class ListAll extends RequestCommand {
        @Override
        protected void show(JsonNode overview) {
            ArrayNode rows = JsonNodeFactory.instance.arrayNode();
            for (JsonNode plugin : overview.path("plugins")) {
                for (JsonNode node : plugin.path("nodes")) {
                    rows.addObject()
                            .put("name", plugin.path("name").asText())
                            .put("source", plugin.path("source").asText())
                            .setAll((ObjectNode) node);
                }
            }
            print(rows, "name", "source", "node", "state", "version", "strategies", "problem");
        }
    }

    @Command(
            name = "install",
            description = {
                "Installs or replaces a plugin on all nodes, one at a time. Requires an"
                        + " administrator.",
                "If it fails on a node, all nodes return to what they had, and the exit code is 1."
                        + " The cluster continues if this command is interrupted."
            })
    static final class Install extends ConsoleCommand {

        @Parameters(
                paramLabel = "JAR",
                description =
                        "The plugin's file, or the name of an optional plugin: protocol-http,"
                            + " protocol-openwire, protocol-amqp, protocol-stomp,"
                            + " migration-rocketmq or migration-jms. All nodes start an optional"
                            + " plugin at once, without a rollback.")
        private Path jar = Path.of("");

        @Option(
                names = "--dry-run",
                description =
                        "Shows the plan without changing anything. Exits with 1 if the installation"
                                + " would be refused.")
        private boolean isDryRun;

        @Option(
                names = "--allow-downtime",
                description =
                        "Proceeds although a broker group that uses the plugin has a replica out of"
                                + " sync.")
        private boolean allowsDowntime;

        @Override
        public void run(ApiClient client) {
            if (!Files.isRegularFile(jar) && jar.toString().matches("[a-z][a-z-]*")) {
                String path = "/optional-plugins/" + jar;
                printOne(
                        isDryRun ? client.get(path) : client.put(path, Map.of()),
                        "name",
                        "installed");
            } else {
                upload(client);
            }
        }

        private void upload(ApiClient client) {
            if (!Files.isRegularFile(jar) || !Files.isReadable(jar)) {
                throw new StartException(jar + " is not a readable file");
            }
            // The node closes the connection of a longer request before it can report why.
            if (jar.toFile().length() > 64 << 20) {
                throw new StartException("A plugin must not exceed 64 MiB");
            }
            JsonNode plan = client.upload(PATH + "/preview", jar);
            if (isDryRun) {
                ObjectNode row = plan.deepCopy();
                printOne(
                        row.setAll((ObjectNode) plan.path("file")),
                        "symbolicName",
                        "version",
                        "nodes",
                        "deferred",
                        "groups",
                        "sha256");
            }
            if (!plan.path("obstacles").isEmpty()) {
                throw new StartException(
                        plan.path("obstacles")
                                .valueStream()
                                .map(JsonNode::asText)
                                .collect(Collectors.joining("; ")));
            }
            if (!allowsDowntime && !plan.path("degraded").isEmpty()) {
                throw new StartException(
                        "Not all replicas of "
                                + plan.path("degraded")
                                + " are in sync. Wait for them, or use --allow-downtime");
            }
            if (!isDryRun) {
                report(
                        follow(
                                client,
                                client.upload(PATH + "?allowDowntime=" + allowsDowntime, jar)));
            }
        }

        /** Prints each change of a node's state, and returns the rollout once it has ended. */
        private JsonNode follow(ApiClient client, JsonNode started) {
            try (OperationWait wait = new OperationWait(this, client)) {
                JsonNode rollout =
                        wait.until(
                                session -> session.get(PATH).path("rollout"),
                                each ->
                                        !List.of("INSTALLING", "ROLLING_BACK")
                                                .contains(each.path("state").asText()),
                                Install::steps);
                if (!rollout.path("release").equals(started.path("release"))) {
                    throw new StartException(
                            "Another installation has begun since. See the result with 'waystation"
                                    + " plugin list'");
                }
                return rollout;
            }
        }

        private static List<String> steps(JsonNode rollout) {
            return rollout.path("steps")
                    .valueStream()
                    .map(step -> step.path("node").asText() + ": " + step.path("state").asText())
                    .filter(line -> !line.endsWith("WAITING"))
                    .toList();
        }

        private void report(JsonNode rollout) {
            print(rollout.path("steps"), "node", "state", "problem");
            if (!rollout.path("state").asText().equals("DONE")) {
                throw new StartException(
                        "The installation failed; the output has each node's state");
            }
        }
    }

    @Command(
            name = "remove",
            description =
                    "Deletes a plugin on all nodes; an unreachable node does so when it returns."
                            + " Requires an administrator.")
    @Request(route = "DELETE /cluster-plugins/{name}")
    static final class Remove extends RequestCommand {
        @Parameters(paramLabel = "NAME", description = "The plugin's symbolic name.")
        String name = "";
    }
}
