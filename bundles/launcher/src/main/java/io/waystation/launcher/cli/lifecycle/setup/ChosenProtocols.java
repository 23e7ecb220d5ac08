package io.waystation.launcher.cli.lifecycle.setup;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ClientAddressLines;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The protocols that a set-up installs for the clients that will connect. */
record ChosenProtocols(List<String> names) {
    static final String KEY = "client.protocols";
    static final List<String> OFFERED = List.of("openwire", "amqp", "stomp", "http");

    /** How long the nodes may take to open a port. */
    private static final Duration OPENING = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(200);

    /** Reads names that are separated by commas. They need not be {@link #OFFERED}. */
    static ChosenProtocols of(String text) {
        return new ChosenProtocols(
                Stream.of(text.toLowerCase(Locale.ROOT).split(",", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .distinct()
                        .toList());
    }

    /**
     * Installs the plugins for the cluster. A node that cannot start one does not end the set-up.
     */
    void install(ApiClient administrator) {
        for (String name : names) {
            String path = "/optional-plugins/protocol-" + name;
            try {
                JsonNode _ = administrator.put(path, Map.of());
            } catch (ApiException e) {
                if (!administrator.get(path).path("installed").asBoolean()) {
                    throw e;
                }
                System.out.println(
                        "The plugin protocol-" + name + " has not started: " + e.getMessage());
            }
        }
    }

    /**
     * Prints all addresses, and returns the chosen protocols that a running node does not serve.
     */
    List<String> report(ApiClient client) {
        long startNs = System.nanoTime();
        JsonNode addresses = client.get(ClientAddressLines.PATH);
        while (!closedIn(addresses).isEmpty() && System.nanoTime() - startNs < OPENING.toNanos()) {
            LockSupport.parkNanos(POLL.toNanos());
            addresses = client.get(ClientAddressLines.PATH);
        }
        ClientAddressLines.of(addresses)
                .forEach((label, text) -> System.out.printf("%-12s%s%n", label, text));
        return closedIn(addresses);
    }

    /** A node that does not respond installs the plugin when it returns. */
    private List<String> closedIn(JsonNode addresses) {
        return addresses
                .valueStream()
                .filter(each ->
                        each.path("address").asText().isEmpty()
                                || each.path("problems").findValuesAsText("state").stream()
                                        .anyMatch(state -> !state.equals("UNKNOWN")))
                .map(ClientAddressLines::labelOf)
                .filter(names::contains)
                .toList();
    }
}
