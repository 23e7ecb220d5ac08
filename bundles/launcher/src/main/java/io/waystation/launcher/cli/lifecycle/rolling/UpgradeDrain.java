package io.waystation.launcher.cli.lifecycle.rolling;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.drill.cluster.Awaiter;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.osgi.ClientWait;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Upgrades the nodes that stop without waiting for their clients, by handing over and waiting on
 * their behalf. The command must do this, because the coordinating node still runs that release
 * too. Thread-safe.
 *
 * @param path the route of the upgrade's plan
 */
record UpgradeDrain(ConsoleCommand command, String path, Duration nodeTimeout) {
    /** The feature level of the release that lists its clients, but does not wait for them. */
    private static final int LEVEL = 3;

    /**
     * Restarts those nodes if that spares clients a failure, and otherwise leaves them to the
     * coordinator.
     *
     * @return whether nodes may have restarted, which ends the session
     */
    boolean run(ApiClient client) {
        List<String> earlier =
                client.get("/cluster")
                        .path("nodes")
                        .valueStream()
                        .filter(node -> node.path("supportedLevel").asInt() == LEVEL)
                        .map(node -> node.path("node").asText())
                        .toList();
        if (earlier.isEmpty()) {
            return false;
        }
        JsonNode plan = client.get(path);
        if (!obstacle(plan).isEmpty() || !hasPollingClients(client)) {
            return false;
        }
        // The node that serves this session is the last one.
        plan.path("pending")
                .valueStream()
                .map(JsonNode::asText)
                .filter(earlier::contains)
                .forEach(node -> upgrade(client, node));
        return true;
    }

    private static boolean hasPollingClients(ApiClient client) {
        JsonNode page = client.get("/connections?filter=remoting");
        List<String> versions = page.path("connections").findValuesAsText("version");
        return versions.size() < page.path("total").asInt()
                || versions.stream()
                        .anyMatch(
                                version -> !version.isEmpty() && !version.startsWith("Waystation"));
    }

    private void upgrade(ApiClient client, String node) {
        Awaiter awaiter =
                new Awaiter(line -> {
                    command.err().println(line);
                    command.err().flush();
                });
        for (JsonNode group :
                client.post("/nodes/" + ApiClient.encoded(node) + "/hand-over", Map.of())) {
            if (!group.path("obstacle").asText().isEmpty()) {
                throw new StartException(
                        "The upgrade stopped, because node %s did not hand over %s: %s"
                                .formatted(
                                        node,
                                        group.path("group").asText(),
                                        group.path("obstacle").asText()));
            }
        }
        awaiter.report(
                "Node " + node + ": " + ClientWait.describe(ClientWait.WAIT_MAX.toSeconds()));
        awaiter.sleep(ClientWait.WAIT_MAX);
        awaitHealthy(awaiter);
        awaiter.report("Restarting node " + node);
        new NodeRestart(command, node, nodeTimeout).run(client, false);
        awaitHealthy(awaiter);
    }

    private void awaitHealthy(Awaiter awaiter) {
        awaiter.await(
                nodeTimeout,
                () -> {
                    awaiter.sleep(Duration.ofSeconds(1));
                    try (ApiClient session = command.connect()) {
                        return obstacle(session.get(path));
                    } catch (IOException | StartException | ApiException restarting) {
                        return String.valueOf(restarting.getMessage());
                    }
                });
    }

    /** Returns why no node may restart now, or an empty string. */
    private static String obstacle(JsonNode plan) {
        if (plan.at("/progress/phase").asText().equals("RUNNING")) {
            return "another rolling restart is in progress";
        }
        return plan.at("/problems/0")
                .asText(
                        plan.path("interrupting").isEmpty()
                                ? ""
                                : "a restart would interrupt the service");
    }
}
