package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the addresses with which clients connect. Stateless. */
public final class ClientAddressLines {
    /** The API's route for the addresses. */
    public static final String PATH = "/client-addresses";

    private ClientAddressLines() {}

    /** Returns the text of each installed kind of client, by its label. */
    public static Map<String, String> of(JsonNode addresses) {
        Map<String, String> lines = new LinkedHashMap<>();
        for (JsonNode each : addresses) {
            if (!each.path("state").asText().equals("NOT_INSTALLED")) {
                lines.put(labelOf(each), textOf(each));
            }
        }
        return lines;
    }

    public static String labelOf(JsonNode address) {
        return address.path("client").asText().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static String textOf(JsonNode client) {
        String address = client.path("address").asText();
        StringBuilder text = new StringBuilder(address.isEmpty() ? "not available" : address);
        if (!address.isEmpty() && !address.contains("://") && client.path("usesTls").asBoolean()) {
            text.append(" (TLS)");
        }
        if (!client.path("internalAddress").asText().isEmpty()) {
            text.append(" (in the nodes' network: ")
                    .append(client.path("internalAddress").asText())
                    .append(')');
        }
        if (!client.path("problems").isEmpty()) {
            text.append(
                    client.path("problems")
                            .valueStream()
                            .map(ClientAddressLines::describe)
                            .collect(Collectors.joining("; ", " (", ")")));
        }
        return text.toString();
    }

    private static String describe(JsonNode problem) {
        String cause =
                switch (problem.path("state").asText()) {
                    case "FAILED" ->
                            "cannot open "
                                    + problem.path("address").asText()
                                    + "; free that port or set protocol.ports";
                    case "STARTING" -> "is opening the port";
                    case "DISABLED" -> "has the port closed by the setting PROTOCOLS";
                    case "ISOLATED" -> "is isolated";
                    case "NONE" -> "does not run the plugin; see 'waystation plugin list'";
                    default -> "does not respond";
                };
        return problem.path("node").asText() + " " + cause;
    }
}
