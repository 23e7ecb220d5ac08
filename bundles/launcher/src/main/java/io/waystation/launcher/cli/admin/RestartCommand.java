package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** The {@code waystation node restart} command. */
@Command(
        name = "restart",
        description = {
            "Restarts a node and waits until its replicas are in sync.",
            "Shows the effect on each broker group first. Exits with 1 after --timeout."
        })
final class RestartCommand extends ConsoleCommand {

    private static final long POLL_INTERVAL_NS = 300_000_000;

    @Parameters(paramLabel = "NODE", description = "Name of the node.")
    private String node = "";

    @Option(names = "--dry-run", description = "Shows the effect without changing anything.")
    private boolean isDryRun;

    @Override
    public void run(ApiClient client) {
        String path = "/nodes/" + ApiClient.encoded(node) + "/restart";
        print(client.get(path), "group", "outcome", "next");
        if (!isDryRun) {
            long previousStartMs = nodeStatus(client).path("startedMs").asLong();
            JsonNode unused = client.post(path, Map.of());
            awaitRestart(client, previousStartMs);
        }
    }

    private void awaitRestart(ApiClient initialClient, long previousStartMs) {
        long startNs = System.nanoTime();
        ApiClient client = initialClient;
        boolean isBack = false;
        while (!isBack) {
            if (System.nanoTime() - startNs > timeout().toNanos()) {
                throw new StartException(
                        "Node %s is not back after %s s".formatted(node, timeout().toSeconds()));
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            try {
                isBack = hasRecovered(client, previousStartMs);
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
            return connect();
        } catch (IOException | StartException | ApiException notYet) {
            return client;
        }
    }

    private boolean hasRecovered(ApiClient client, long previousStartMs) {
        JsonNode self = nodeStatus(client);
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
