package io.waystation.system.release;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Sends the state-changing requests of the released HTTP API, so that {@link OutputShapes} can
 * record their responses. The sequence can be repeated on the same nodes.
 */
final class WriteRequests {
    private final ConsoleApi api;
    private final BiConsumer<String, JsonNode> responses;
    private final String name = "Shape" + System.nanoTime();

    WriteRequests(ConsoleApi api, BiConsumer<String, JsonNode> responses) {
        this.api = api;
        this.responses = responses;
    }

    void send(Deployment nodes) throws IOException, InterruptedException {
        post("/topics", Map.of("name", name, "queues", 1));
        post("/topics/{name}/local-first", Map.of("on", false));
        post("/topics/{name}/spread", Map.of("groups", Deployment.GROUP));
        post("/messages/{name}", Map.of("body", "text"));
        responses.accept(
                "DELETE /topics/{name} $", api.delete("/topics/" + name + "?acceptLoss=true"));
        post("/client-users", Map.of("accessKey", name));
        post("/client-users/{name}", Map.of("topics", Map.of("Orders", "SUB")));
        delete("/client-users/{name}");
        post("/access-control", Map.of("on", true));
        responses.accept("POST /settings $", api.post("/settings", Map.of("backup_hours", "")));
        if (nodes.isStandalone()) {
            post(
                    "/backups",
                    Map.of("to", nodes.directory().resolve(name).toString(), "passphrase", ""));
        } else {
            long revision = api.get("/configuration").path("revision").asLong();
            Map<String, String> changes = Map.of("group.g1.inSyncLagMs", "" + (3_000 + revision));
            post("/configuration", Map.of("changes", changes, "preview", true));
            post("/configuration", Map.of("changes", changes, "seen", revision));
            post("/configuration/roll-back", Map.of("to", revision, "preview", true));
            post("/configuration/roll-back", Map.of("to", revision, "seen", revision + 1));
            post("/nodes/n3/undrain", Map.of());
            post("/balance", Map.of());
        }
    }

    private void post(String path, Map<String, ?> fields) throws IOException, InterruptedException {
        responses.accept(
                "POST " + path + (fields.containsKey("preview") ? " preview $" : " $"),
                api.post(path.replace("{name}", name), fields));
    }

    private void delete(String path) throws IOException, InterruptedException {
        responses.accept("DELETE " + path + " $", api.delete(path.replace("{name}", name)));
    }
}
