package io.waystation.simulation.restore;

import static io.waystation.simulation.restore.ClusterRestoreTest.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.StagedRestore;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.system.server.DiskImage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests failures before and after the decision of a restore. */
@Tag("full")
@Tag("backup")
final class InterruptedRestoreTest {
    @TempDir private Path directory;
    private EmbeddedCluster cluster;
    private Map<String, Object> request;
    private EmbeddedNode third;

    @BeforeEach
    void backUp() throws Exception {
        cluster = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of());
        third = cluster.nodes.get(2);
        cluster.send("kept");
        request = Restores.backUpNode(cluster, directory.resolve("backup"));
        cluster.send("later");
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aCancellationACrashAndADamagedBackupChangeNothing() throws Exception {
        stageOnAllButTheThird();
        assertRefused("in progress", () -> Restores.start(cluster, request));
        cluster.admin().post("/restore/cancel", Map.of());
        third.resumeRestores();
        assertUnchanged("CANCELLED", "");
        assertRefused("nothing to cancel", () -> cluster.admin().post("/restore/cancel", Map.of()));

        stageOnAllButTheThird();
        third.kill();
        cluster.start(2);
        assertUnchanged("FAILED", "restarted or joined before it had staged");

        try (Stream<Path> files = Files.walk(directory.resolve("backup/g1"))) {
            Files.write(
                    files.filter(file -> file.toString().endsWith(".mdb"))
                            .findFirst()
                            .orElseThrow(),
                    new byte[1],
                    StandardOpenOption.APPEND);
        }
        Restores.start(cluster, request);
        assertUnchanged("FAILED", "is damaged");
    }

    @Test
    void noBackupIsDeletedWhileARestoreIsStaged(@TempDir Path target) throws Exception {
        cluster.admin()
                .put(
                        "/cluster-backups/schedule",
                        Map.of(
                                "location",
                                target.toString(),
                                "intervalMinutes",
                                60,
                                "keep",
                                1,
                                "passphrase",
                                ""));
        Restores.awaitClusterBackups(cluster, 1);
        request = Map.of();
        stageOnAllButTheThird();
        cluster.admin().post("/cluster-backups", Map.of());
        cluster.await(
                "the refusal to prune",
                () ->
                        cluster.admin()
                                .get("/cluster-backups")
                                .at("/runs/1/message")
                                .asText()
                                .contains("A restore is in progress"));
        assertEquals(2, cluster.admin().post("/restore/backups", Map.of()).path("backups").size());
        third.resumeRestores();
    }

    @Test
    void theDecisionWaitsForAStagedNodeThatCrashedAndDoesNotNeedItAsCoordinator() throws Exception {
        stageOnAllButTheThird();
        cluster.nodes.getFirst().kill();
        third.resumeRestores();
        cluster.await(
                "the third node", () -> stages(1).equals(List.of("UNKNOWN", "READY", "READY")));
        assertFalse(third.isRestartRequested());

        cluster.start(0);
        Restores.complete(cluster);
        assertRestored();
    }

    @Test
    void aNodeThatMissedTheDecisionIsRefusedAndThenSwitches() throws Exception {
        stageOnAllButTheThird();
        // The second node goes back to this image, so it has staged but never hears of a decision.
        EmbeddedNode absent = cluster.nodes.get(1);
        absent.kill();
        DiskImage staged = DiskImage.of(absent.data());
        cluster.start(1);
        third.resumeRestores();
        for (EmbeddedNode node : cluster.nodes) {
            cluster.await("the decision", node::isRestartRequested);
        }
        for (EmbeddedNode node : cluster.nodes) {
            node.kill();
        }
        staged.writeTo(absent.data());

        cluster.start(0);
        cluster.start(2);
        cluster.start(1);
        Restores.restart(cluster, 1);
        Restores.awaitDone(cluster);
        assertRestored();
    }

    @Test
    void aNodeThatLosesItsDiskAfterTheDecisionJoinsTheRestoredCluster() throws Exception {
        Restores.start(cluster, request);
        for (EmbeddedNode node : cluster.nodes) {
            cluster.await("the decision", node::isRestartRequested);
        }
        for (EmbeddedNode node : cluster.nodes) {
            node.kill();
        }
        Files.move(third.data(), directory.resolve("lost"));
        Files.createDirectory(third.data());

        for (int node = 0; node < cluster.nodes.size(); node++) {
            cluster.start(node);
        }
        Restores.awaitDone(cluster);
        assertRestored();
    }

    private void stageOnAllButTheThird() throws Exception {
        third.holdRestores();
        Restores.start(cluster, request);
        cluster.await(
                "two staged nodes", () -> stages(0).equals(List.of("READY", "READY", "COPYING")));
    }

    private List<String> stages(int node) {
        return Restores.status(cluster, node).findValuesAsText("stage");
    }

    private void assertUnchanged(String phase, String failure) throws Exception {
        Restores.awaitPhase(cluster, 0, phase);
        assertTrue(
                Restores.status(cluster, 0).path("failure").asText().contains(failure),
                Restores.status(cluster, 0).toString());
        for (EmbeddedNode node : cluster.nodes) {
            cluster.await(
                    "the deletion",
                    () -> Files.notExists(new StagedRestore(node.data()).directory()));
            assertFalse(node.isRestartRequested());
        }
        cluster.assertMessages("kept", "later");
    }

    private void assertRestored() throws Exception {
        cluster.send("new");
        cluster.assertMessages("kept", "new");
        cluster.await(
                "all replicas",
                () ->
                        cluster.nodes
                                        .getFirst()
                                        .api()
                                        .get("/broker-groups/g1")
                                        .path("inSync")
                                        .size()
                                == 3);
    }
}
