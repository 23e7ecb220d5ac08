package io.waystation.simulation.restore;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.store.BackupSettings;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.NodeApi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Backs up and restores an {@link EmbeddedCluster} through its management API. */
public final class Restores {
    private Restores() {}

    /** Takes a node backup on the first node, and returns the request that restores it. */
    public static Map<String, Object> backUpNode(EmbeddedCluster cluster, Path directory)
            throws Exception {
        NodeApi api = cluster.nodes.getFirst().api();
        api.post("/backups", Map.of("to", directory.toString(), "passphrase", ""));
        cluster.await(
                "the backup",
                () ->
                        api.get("/backups").findValuesAsText("state").stream()
                                .allMatch("DONE"::equals));
        return Map.of("target", Map.of("location", directory.toString()));
    }

    /** Sets a schedule with a new directory, and waits for its first backup. */
    static void backUpCluster(EmbeddedCluster cluster, Path target) throws Exception {
        cluster.admin()
                .put(
                        "/cluster-backups/schedule",
                        Map.of(
                                "location",
                                Files.createDirectories(target).toString(),
                                "passphrase",
                                ""));
        awaitClusterBackups(cluster, 1);
    }

    static void scheduleEncryptedBackups(EmbeddedCluster cluster, Path target) throws IOException {
        cluster.admin()
                .put(
                        "/cluster-backups/schedule",
                        Map.of(
                                "location",
                                Files.createDirectories(target).toString(),
                                "passphrase",
                                "a long passphrase"));
    }

    /** Takes a cluster backup to the schedule's target. Setting the schedule takes the first. */
    static void awaitClusterBackups(EmbeddedCluster cluster, int count) throws Exception {
        NodeApi api = cluster.nodes.getFirst().api();
        cluster.await(
                "backup " + count,
                () ->
                        Collections.frequency(
                                        api.get("/cluster-backups")
                                                .path("runs")
                                                .findValuesAsText("state"),
                                        "DONE")
                                == count);
    }

    public static JsonNode preview(EmbeddedCluster cluster, Map<String, Object> request) {
        return post(cluster, request, "preview", true);
    }

    public static JsonNode start(EmbeddedCluster cluster, Map<String, Object> request) {
        return post(
                cluster,
                request,
                "confirmation",
                preview(cluster, request).path("confirmation").asText());
    }

    private static JsonNode post(
            EmbeddedCluster cluster, Map<String, Object> request, String field, Object value) {
        Map<String, Object> body = new HashMap<>(request);
        body.put(field, value);
        return cluster.admin().post("/restore", body);
    }

    static JsonNode status(EmbeddedCluster cluster, int node) {
        return cluster.nodes.get(node).api().get("/restore");
    }

    static void awaitPhase(EmbeddedCluster cluster, int node, String phase) throws Exception {
        cluster.await(
                "phase " + phase, () -> status(cluster, node).path("phase").asText().equals(phase));
    }

    /** Waits until a node asks for its restart, and restarts it as its launcher would. */
    static void restart(EmbeddedCluster cluster, int node) throws Exception {
        cluster.await("the restart of node " + node, cluster.nodes.get(node)::isRestartRequested);
        cluster.nodes.get(node).isolate();
        cluster.nodes.get(node).stop();
        cluster.start(node);
    }

    /** Restarts each node when it asks for it, and waits for the end of the restore. */
    public static void complete(EmbeddedCluster cluster) throws Exception {
        for (int node = 0; node < cluster.nodes.size(); node++) {
            restart(cluster, node);
        }
        awaitDone(cluster);
    }

    static void awaitDone(EmbeddedCluster cluster) throws Exception {
        for (int node = 0; node < cluster.nodes.size(); node++) {
            awaitPhase(cluster, node, "DONE");
            Path pending = cluster.nodes.get(node).data().resolve(BackupSettings.PENDING);
            cluster.await("the import", () -> Files.notExists(pending));
        }
    }
}
