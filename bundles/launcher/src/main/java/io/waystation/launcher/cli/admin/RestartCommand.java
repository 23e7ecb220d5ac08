package io.waystation.launcher.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.api.ApiClient;
import io.waystation.drill.api.ApiException;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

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
            long before = self(client).path("startedMs").asLong();
            JsonNode unused = client.post(path, Map.of());
            awaitReturn(client, before);
        }
    }

    private void awaitReturn(ApiClient asked, long before) {
        long startNs = System.nanoTime();
        ApiClient client = asked;
        boolean isBack = false;
        while (!isBack) {
            if (System.nanoTime() - startNs > limit().toNanos()) {
                throw new StartException(
                        "Node %s is not back after %s s".formatted(node, limit().toSeconds()));
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            try {
                isBack = isBack(client, before);
            } catch (StartException | ApiException noAnswer) {
                client = again(client);
            }
        }
    }

    /** The node that is asked can be the one that restarts; sessions end with it. */
    private ApiClient again(ApiClient client) {
        try {
            return connect();
        } catch (IOException | StartException | ApiException notYet) {
            return client;
        }
    }

    private boolean isBack(ApiClient client, long before) {
        JsonNode self = self(client);
        if (self.path("startedMs").asLong() == before
                || self.path("state").asText().equals("SILENT")) {
            return false;
        }
        for (JsonNode group : client.get("/broker-groups")) {
            boolean isAlone = group.path("knowledge").asText().equals("ALONE");
            if (!isAlone && names(group, "members") && !names(group, "inSync")) {
                return false;
            }
        }
        return true;
    }

    private boolean names(JsonNode group, String list) {
        for (JsonNode each : group.path(list)) {
            if (each.asText().equals(node)) {
                return true;
            }
        }
        return false;
    }

    private JsonNode self(ApiClient client) {
        for (JsonNode each : client.get("/nodes")) {
            if (each.path("id").asText().equals(node)) {
                return each;
            }
        }
        throw new StartException("There is no node " + node);
    }
}
