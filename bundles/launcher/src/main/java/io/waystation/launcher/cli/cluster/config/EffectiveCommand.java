package io.waystation.launcher.cli.cluster.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.text.Terminal;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.util.List;

/** The {@code waystation config effective} command. */
@Command(
        name = "effective",
        description = {
            "Shows the settings of every scope, with the value in force and its origin.",
            "Without a key, it lists only values that somebody has set."
        })
@Request(route = "GET /configuration/effective", unsent = "keys")
public final class EffectiveCommand extends RequestCommand {
    @Parameters(paramLabel = "KEY", description = "Keys, or their beginnings, such as broker.")
    List<String> keys = List.of();

    @Override
    protected void show(JsonNode response) {
        ObjectNode report = response.deepCopy();
        List<JsonNode> selected =
                report.path("settings").valueStream().filter(this::isSelected).toList();
        for (JsonNode problem : report.path("unknown")) {
            err().println(Terminal.oneLine("Unknown: " + problem.asText()));
        }
        err().flush();
        if (selected.isEmpty() && !keys.isEmpty()) {
            throw new StartException("No setting in force begins with " + String.join(", ", keys));
        }
        report.putArray("settings").addAll(selected);
        print(
                isJson() ? report : report.path("settings"),
                "scope",
                "key",
                "value",
                "appliesTo",
                "origin");
    }

    private boolean isSelected(JsonNode row) {
        return keys.isEmpty()
                ? !row.path("origin").asText().equals("default")
                : keys.stream().anyMatch(row.path("key").asText()::startsWith);
    }
}
