package io.waystation.simulation.restore;

import static io.waystation.simulation.restore.ClusterRestoreTest.assertRefused;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests that the restore of a stopped node keeps the messages that it replaces. */
@Tag("full")
@Tag("simulation")
@Execution(ExecutionMode.CONCURRENT)
final class ReplacingRestoreTest {
    @ParameterizedTest
    @CsvSource({
        "LISTED,command,node",
        "LISTED,command,cluster",
        "STANDALONE,command,node",
        "STANDALONE,api,node",
        "STANDALONE,api,cluster"
    })
    void storesAndEarlierQuarantinesAreKept(
            Shape shape, String route, String format, @TempDir Path directory) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, shape, 1, Map.of("broker.minInSync", "1"))) {
            EmbeddedNode node = cluster.nodes.getFirst();
            Path backup = directory.resolve("backup");
            cluster.send("saved");
            if (format.equals("node")) {
                Restores.backUpNode(cluster, backup);
            } else {
                Restores.backUpCluster(cluster, backup);
            }

            List<Long> offsets = new ArrayList<>();
            for (String body : List.of("first", "second")) {
                offsets.add(cluster.send(body));
                if (route.equals("api")) {
                    cluster.admin()
                            .post(
                                    "/backups/restore",
                                    Map.of(
                                            "folder",
                                            backup.resolve(format.equals("node") ? "g1" : "")
                                                    .toString(),
                                            "group",
                                            "g1"));
                    node.stop();
                } else {
                    node.stop();
                    node.execute("backup", "restore", backup.toString(), "--replace");
                }
                cluster.start(0);
            }

            assertTrue(cluster.send("later") > offsets.getLast(), "An offset was reused");
            cluster.assertMessages("saved", "later");
            cluster.await(
                    "both replaced stores",
                    () ->
                            node.api()
                                    .get("/quarantine")
                                    .findValuesAsText("messages")
                                    .equals(List.of("2", "2")));
        }
    }

    @Test
    void aSecondRestoreOfSeveralNodesNamesTheGapThatReusesNoOffset(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            Path backup = directory.resolve("backup");
            cluster.send("saved");
            Restores.backUpNode(cluster, backup);
            restoreAll(cluster, backup.toString());
            cluster.send("lost");
            long used = cluster.send("also lost");

            String gap = Long.toString(2L << 44);
            assertRefused("--offset-gap " + gap, () -> restoreAll(cluster, backup.toString()));
            restoreAll(cluster, backup.toString(), "--offset-gap", gap);

            assertTrue(cluster.send("later") > used, "An offset was reused");
            cluster.assertMessages("saved", "later");
        }
    }

    private static void restoreAll(EmbeddedCluster cluster, String... arguments) throws Exception {
        for (EmbeddedNode node : cluster.nodes) {
            node.stop();
        }
        for (EmbeddedNode node : cluster.nodes) {
            node.execute(
                    Stream.concat(Stream.of("backup", "restore", "--replace"), Stream.of(arguments))
                            .toArray(String[]::new));
        }
        for (int node = 0; node < cluster.nodes.size(); node++) {
            cluster.start(node);
        }
    }

    @Test
    void anOlderBackupNeverSilentlyStandsInForAnEncryptedOne(@TempDir Path directory)
            throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of())) {
            Path target = directory.resolve("backups");
            cluster.send("old");
            Restores.backUpCluster(cluster, target);
            cluster.send("new");
            Restores.scheduleEncryptedBackups(cluster, target);
            Restores.awaitClusterBackups(cluster, 2);

            String refusal =
                    assertThrows(
                                    NodeApi.Refused.class,
                                    () ->
                                            cluster.admin()
                                                    .post(
                                                            "/backups/restore",
                                                            Map.of(
                                                                    "folder",
                                                                    target.toString(),
                                                                    "group",
                                                                    "g1")))
                            .getMessage();
            String notes =
                    Restores.preview(
                                    cluster,
                                    Map.of("target", Map.of("location", target.toString())))
                            .required("notes")
                            .toString();

            assertTrue(refusal.contains("encrypted") && refusal.contains("POST /restore"), refusal);
            assertTrue(notes.contains("A newer backup may exist"), notes);
        }
    }
}
