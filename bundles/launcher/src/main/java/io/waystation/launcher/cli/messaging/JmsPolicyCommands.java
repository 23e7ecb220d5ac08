package io.waystation.launcher.cli.messaging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.cli.messaging.JmsCommands.Confirmation;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.HashMap;
import java.util.Map;

/** The subcommands of {@code waystation jms} for policies. */
final class JmsPolicyCommands {

    private JmsPolicyCommands() {}

    /** Prints one row for each setting, or the policies unchanged with {@code --json}. */
    private static void print(ConsoleCommand command, JsonNode policies) {
        ArrayNode rows = JsonNodeFactory.instance.arrayNode();
        for (JsonNode policy : policies) {
            policy.path("settings")
                    .forEachEntry((setting, value) ->
                            rows.addObject()
                                    .put("pattern", policy.path("pattern").asText())
                                    .put("setting", setting)
                                    .set("value", value));
        }
        command.print(command.isJson() ? policies : rows, "pattern", "setting", "value");
    }

    /** Base class of commands that take a pattern. */
    abstract static class PatternCommand extends RequestCommand {

        @Parameters(
                index = "0",
                paramLabel = "PATTERN",
                description =
                        "Destination names, in quotes: * is one segment, > the rest. '>' alone is"
                                + " the cluster's defaults.")
        String name = "";
    }

    @Command(
            name = "policies",
            description = "Lists the policies, the most specific pattern first.")
    @Request(route = "GET /jms/policies")
    static final class List extends RequestCommand {

        @Override
        protected void show(JsonNode response) {
            JmsPolicyCommands.print(this, response);
        }
    }

    @Command(name = "put-policy", description = "Creates a policy, or replaces all its settings.")
    @Request(route = "PUT /jms/policies/{name}", unsent = "settings")
    static final class Put extends PatternCommand {

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "SETTING=VALUE",
                description = "A setting that 'jms settings' lists.")
        Map<String, String> settings = Map.of();

        @Override
        protected Map<String, ?> computedFields() {
            Map<String, String> request = new HashMap<>(settings);
            request.replaceAll(DurationIn::ofSetting);
            return request;
        }

        @Override
        protected void show(JsonNode response) {
            JmsPolicyCommands.print(this, JsonNodeFactory.instance.arrayNode().add(response));
        }
    }

    @Command(name = "delete-policy", description = "Deletes a policy.")
    @Request(route = "DELETE /jms/policies/{name}")
    static final class Delete extends PatternCommand {

        @Mixin Confirmation confirmation = new Confirmation();
    }

    @Command(name = "match", description = "Lists the destinations that a pattern matches.")
    @Request(
            route = "GET /jms/policies/{name}/destinations",
            columns = {"kind", "name", "depth", "consumers"})
    static final class Match extends PatternCommand {}
}
