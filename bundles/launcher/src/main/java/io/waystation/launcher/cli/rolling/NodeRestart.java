package io.waystation.launcher.cli.rolling;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.osgi.ClientWait;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Restarts one node through the API, and waits until its replicas are in sync. Thread-safe.
 *
 * @param timeout the time for that, from the end of the node's wait for clients
 */
public record NodeRestart(ConsoleCommand command, String node, Duration timeout) {
    private static final long POLL_INTERVAL_NS = 300_000_000;

    /** Restarts the node; with {@code isNow}, without its wait for clients. */
    public void run(ApiClient client, boolean isNow) {
        long previousStartMs = nodeStatus(client).path("startedMs").asLong();
        JsonNode unused =
                client.post(
                        "/nodes/" + ApiClient.encoded(node) + "/restart",
                        isNow ? Map.of("now", true) : Map.of());
        awaitRestart(client, previousStartMs);
    }

    private void awaitRestart(ApiClient initialClient, long previousStartMs) {
        long startNs = System.nanoTime();
        ApiClient client = initialClient;
        boolean isBack = false;
        boolean isWaitShown = false;
        while (!isBack) {
            if (System.nanoTime() - startNs > timeout.toNanos()) {
                throw new StartException(
                        "Node %s is not back after %s s".formatted(node, timeout.toSeconds()));
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            try {
                JsonNode self = nodeStatus(client);
                long waitSeconds = self.path("stopsInSeconds").asLong();
                if (waitSeconds > 0) {
                    startNs = System.nanoTime();
                    if (!isWaitShown) {
                        command.err().println(ClientWait.describe(waitSeconds));
                        command.err().flush();
                    }
                    isWaitShown = true;
                }
                isBack = hasRecovered(client, self, previousStartMs);
            } catch (StartException | ApiException noAnswer) {
                client = reconnect(client);
            }
        }
    }

    /**
     * Signs in to the API again, because sessions do not survive a restart of the node that serves
     * the API. Returns the old client if that node is still down.
     */
    private ApiClient reconnect(ApiClient client) {
        try {
            return command.connect();
        } catch (IOException | StartException | ApiException notYet) {
            return client;
        }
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
