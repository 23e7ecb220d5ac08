package io.waystation.launcher.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.AcceptLoss;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.Table;
import io.waystation.launcher.cli.lifecycle.rolling.RollingOptions;
import io.waystation.launcher.cli.lifecycle.rolling.RollingOptions.Restart;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.text.Terminal;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/** The {@code waystation settings} command and its subcommands. */
@Command(
        name = "settings",
        description = "Shows and changes the settings of one node or of all nodes.",
        subcommands = {
            SettingsCommand.Show.class,
            SettingsCommand.Set.class,
            SettingsCommand.Apply.class
        })
public final class SettingsCommand extends CommandGroup {

    /** Base class of the commands that select nodes. */
    abstract static class OnNodes extends RequestCommand {
        @Option(
                names = "--node",
                paramLabel = "NODE",
                split = ",",
                description = "Nodes, separated by commas. Default: all nodes.")
        List<String> nodes = List.of();
    }

    @Command(
            name = "show",
            description = {
                "Shows each node's values: the one in effect and the one saved for its next start.",
                "Without a key, it lists only values that differ from the default."
            })
    @Request(route = "GET /node-settings", unsent = "keys")
    static final class Show extends OnNodes {
        @Parameters(paramLabel = "KEY", description = "Keys, or their beginnings, such as store.")
        List<String> keys = List.of();

        @Override
        protected void show(JsonNode report) {
            List<JsonNode> settings =
                    report.path("settings").valueStream().filter(this::isSelected).toList();
            if (settings.isEmpty()) {
                throw new StartException("No node setting begins with " + String.join(", ", keys));
            }
            if (isJson()) {
                ObjectNode selected = report.deepCopy();
                selected.putArray("settings").addAll(settings);
                print(selected);
                return;
            }
            Table table =
                    new Table("key", "node", "effective", "saved", "default", "unit", "state");
            settings.forEach(setting -> addRows(table, setting));
            out().print(table.text());
            out().flush();
            for (JsonNode node : report.path("nodes")) {
                warn(node, "problem", "");
                warn(node, "refusal", "reverted to its previous settings: ");
            }
        }

        private boolean isSelected(JsonNode setting) {
            String key = setting.at("/declaration/key").asText();
            return keys.isEmpty() || keys.stream().anyMatch(key::startsWith);
        }

        private void addRows(Table table, JsonNode setting) {
            JsonNode declared = setting.path("declaration");
            JsonNode fallback = declared.path("defaultValue");
            for (JsonNode value : setting.path("values")) {
                boolean isChanged =
                        !value.path("state").asText().equals("UNKNOWN")
                                && !(value.path("effective").equals(fallback)
                                        && value.path("saved").equals(fallback));
                if (isChanged || !keys.isEmpty()) {
                    table.row(
                            declared.path("key").asText(),
                            value.path("node").asText(),
                            orNone(value.path("effective")),
                            orNone(value.path("saved")),
                            orNone(fallback),
                            orNone(declared.path("unit")),
                            value.path("state").asText());
                }
            }
        }

        private static String orNone(JsonNode text) {
            return text.asText().isEmpty() ? "-" : text.asText();
        }

        private void warn(JsonNode node, String field, String prefix) {
            String text = node.path(field).asText();
            if (!text.isEmpty()) {
                err().println(Terminal.oneLine(node.path("node").asText() + ": " + prefix + text));
                err().flush();
            }
        }
    }

    @Command(
            name = "set",
            description = {
                "Saves settings for the next start, if they are valid on every selected node.",
                "'settings apply' then restarts the nodes."
            })
    @Request(route = "POST /node-settings", dryRun = "preview", yes = "acceptLoss")
    static final class Set extends OnNodes {
        @Parameters(
                paramLabel = "KEY=VALUE",
                arity = "1..*",
                description = "For example broker.retention.hours=7d. KEY= restores the default.")
        Map<String, String> changes = Map.of();

        @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
        boolean isDryRun;

        @Mixin AcceptLoss yes = new AcceptLoss();

        @Override
        protected void show(JsonNode plan) {
            if (isJson()) {
                print(plan);
                return;
            }
            print(plan.path("changes"), "node", "key", "before", "after");
            plan.path("effects").forEach(effect -> out().println(effect.asText()));
            if (!isDryRun && !plan.path("restart").isEmpty()) {
                out().println("Saved. Run 'waystation settings apply' to restart the nodes.");
            }
            out().flush();
        }
    }

    @Command(
            name = "apply",
            description = {
                "Restarts the nodes whose saved settings are not in effect, one at a time.",
                "Stops at the first node that does not recover (exit code 1)."
            })
    static final class Apply extends ConsoleCommand {
        @Mixin private RollingOptions rolling = new RollingOptions();

        @Override
        public void run(ApiClient client) {
            String interrupted = "Settings are still pending. Run it again to restart ";
            rolling.run(
                    this,
                    client,
                    new Restart("/node-settings/apply", Map.of(), interrupted, this::show),
                    _ -> {});
        }

        private void show(JsonNode plan) {
            print(isJson() ? plan : plan.path("nodes"), "node", "pendingSettings");
        }
    }
}
