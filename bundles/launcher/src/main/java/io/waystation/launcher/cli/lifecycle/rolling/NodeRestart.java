package io.waystation.launcher.cli.lifecycle.rolling;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.OperationWait;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.osgi.ClientWait;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Restarts one node through the API, and waits until its replicas are in sync. Thread-safe.
 *
 * @param timeout the time for that, from the end of the node's wait for clients
 */
public record NodeRestart(ConsoleCommand command, String node, Duration timeout) {

    /** Restarts the node; with {@code isNow}, without its wait for clients. */
    public void run(ApiClient client, boolean isNow) {
        long previousStartMs = nodeStatus(client).path("startedMs").asLong();
        JsonNode _ =
                client.post(
                        "/nodes/" + ApiClient.encoded(node) + "/restart",
                        isNow ? Map.of("now", true) : Map.of());
        try (OperationWait wait = new OperationWait(command, client).tolerating(timeout)) {
            JsonNode unusedStatus =
                    wait.until(
                            session -> poll(session, previousStartMs),
                            status -> !waitsForClients(status),
                            _ -> List.of(ClientWait.describe(ClientWait.WAIT_MAX.toSeconds())));
        }
    }

    /** Returns the node's status while it waits for its clients, and once it has recovered. */
    private JsonNode poll(ApiClient client, long previousStartMs) {
        JsonNode status = nodeStatus(client);
        if (!waitsForClients(status) && !hasRecovered(client, status, previousStartMs)) {
            throw new OperationWait.Unknown(
                    "Node %s is not back after %s s".formatted(node, timeout.toSeconds()));
        }
        return status;
    }

    private static boolean waitsForClients(JsonNode status) {
        return status.path("stopsInSeconds").asLong() > 0;
    }

    private boolean hasRecovered(ApiClient client, JsonNode self, long previousStartMs) {
        if (self.path("startedMs").asLong() == previousStartMs
                || self.path("state").asText().equals("SILENT")) {
            return false;
        }
        for (JsonNode group : client.get("/broker-groups")) {
            boolean isStandalone = group.path("knowledge").asText().equals("ALONE");
            if (!isStandalone && listsNode(group, "members") && !listsNode(group, "inSync")) {
                return false;
            }
        }
        return true;
    }

    private boolean listsNode(JsonNode group, String list) {
        for (JsonNode each : group.path(list)) {
            if (each.asText().equals(node)) {
                return true;
            }
        }
        return false;
    }

    private JsonNode nodeStatus(ApiClient client) {
        for (JsonNode each : client.get("/nodes")) {
            if (each.path("id").asText().equals(node)) {
                return each;
            }
        }
        throw new StartException("There is no node " + node);
    }
}
