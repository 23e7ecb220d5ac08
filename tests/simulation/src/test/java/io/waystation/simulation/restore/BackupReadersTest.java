package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.store.BackupSource;
import io.waystation.launcher.node.Restore;
import io.waystation.launcher.node.StoredBackups;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.store.lmdb.env.Directories;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Takes backups, of which one is kept, while something reads an older one. */
@Tag("full")
@Tag("simulation")
final class BackupReadersTest {
    @TempDir private Path directory;
    private EmbeddedCluster cluster;
    private Path target;
    private int backups = 1;

    @BeforeEach
    void start() throws Exception {
        cluster = new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
        target = Files.createDirectories(directory.resolve("backups"));
        cluster.send("first");
        schedule("");
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void anOfflineCommandKeepsItsBackupAndNoOther() throws Exception {
        offline(target)
                .read(source -> {
                    String read = source.id();
                    backUp();
                    String unread = ids().getFirst();
                    backUp();
                    // A run prunes before it copies, so this one has seen the last three.
                    backUp();

                    assertTrue(ids().contains(read));
                    assertFalse(ids().contains(unread));
                    assertTrue(verify(source) > 0);
                });

        backUp();
        cluster.await("the pruning", () -> ids().size() == 1);
    }

    @Test
    void aSeriesIsNotDeletedUnderItsReader() {
        String series = ids().getFirst().split("/", 2)[0];
        String path = "/cluster-backups/other-series/" + series;
        offline(target)
                .read(source -> {
                    assertTrue(source.id().startsWith(series));
                    backups++;
                    assertDoesNotThrow(() -> schedule("a long passphrase"));
                    String refusal =
                            assertThrows(NodeApi.Refused.class, () -> cluster.admin().delete(path))
                                    .getMessage();
                    assertTrue(refusal.contains("is being read"), refusal);
                });

        cluster.admin().delete(path);
        assertEquals(List.of(), ids());
    }

    @Test
    void aRestoreAtTheNextStartKeepsItsBackup() {
        String requested = ids().getFirst();
        String group =
                cluster.admin()
                        .get("/backups/restore", Map.of("folder", target.toString()))
                        .path("group")
                        .asText();
        cluster.admin()
                .post("/backups/restore", Map.of("folder", target.toString(), "group", group));

        backUp();
        backUp();

        assertTrue(ids().contains(requested));
    }

    @Test
    void aTopicRestoreKeepsItsBackup() throws Exception {
        for (int i = 0; i < 600; i++) {
            cluster.send("m" + i);
        }
        backUp();
        String read = ids().getFirst();
        cluster.nodes.getFirst().slowDisk(Duration.ofMillis(200));
        String operation =
                "/operations/"
                        + cluster.admin()
                                .post("/restore/topic", Map.of("topic", "orders", "name", "copy"))
                                .path("id")
                                .asText();

        backUp();
        backUp();

        assertEquals("RUNNING", cluster.admin().get(operation).path("state").asText());
        assertTrue(ids().contains(read));
        cluster.nodes.getFirst().slowDisk(Duration.ZERO);
        cluster.await(
                "the copy",
                () -> cluster.admin().get(operation).path("state").asText().equals("DONE"));
    }

    @Test
    void anOfflineCommandHoldsAScheduledNodeBackup() throws Exception {
        Path set = directory.resolve("n1-20300101T000000Z");
        Restores.backUpNode(cluster, set);
        List<Path> before = Directories.list(set);

        offline(set)
                .read(source -> {
                    assertTrue(verify(source) > 0);
                    assertTrue(
                            Directories.list(set).toString().contains("Z.reader."),
                            () -> Directories.list(set).toString());
                });

        assertEquals(before, Directories.list(set));
    }

    private StoredBackups offline(Path location) {
        return new StoredBackups(location.toString(), Map.of(), "", directory);
    }

    private long verify(BackupSource source) {
        return Restore.verify(
                        source, source.groups().getFirst().group(), null, directory.resolve("read"))
                .messages();
    }

    /** Sets the schedule, which takes a backup. */
    private void schedule(String passphrase) throws Exception {
        cluster.admin()
                .put(
                        "/cluster-backups/schedule",
                        Map.of("location", target.toString(), "keep", 1, "passphrase", passphrase));
        Restores.awaitClusterBackups(cluster, backups);
    }

    private void backUp() {
        cluster.admin().post("/cluster-backups", Map.of());
        assertDoesNotThrow(() -> Restores.awaitClusterBackups(cluster, ++backups));
    }

    /** Returns the ids of the unencrypted backups, newest first. */
    private List<String> ids() {
        JsonNode listing =
                cluster.admin()
                        .post(
                                "/restore/backups",
                                Map.of("target", Map.of("location", target.toString())));
        return listing.path("backups").findValuesAsText("id");
    }
}
