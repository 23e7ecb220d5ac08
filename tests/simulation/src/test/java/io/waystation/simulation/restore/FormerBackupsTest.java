package io.waystation.simulation.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests that the backups from before a restore outlast the backups after it. */
@Tag("full")
@Tag("backup")
final class FormerBackupsTest {
    @ParameterizedTest
    @EnumSource(names = {"STANDALONE", "LISTED"})
    void laterBackupsDoNotDisplaceThem(Shape shape, @TempDir Path directory) throws Exception {
        String target = Files.createDirectory(directory.resolve("target")).toString();
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(directory, shape, 1, Map.of("broker.minInSync", "1"))) {
            cluster.send("kept");
            cluster.admin()
                    .put(
                            "/cluster-backups/schedule",
                            Map.of("location", target, "passphrase", "", "keep", 1));
            Restores.awaitClusterBackups(cluster, 1);
            String former = backups(cluster).getFirst();

            String notes = Restores.start(cluster, Map.of()).path("notes").toString();
            Restores.complete(cluster);
            Restores.awaitClusterBackups(cluster, 1);
            cluster.admin().post("/cluster-backups", Map.of());
            Restores.awaitClusterBackups(cluster, 2);

            assertTrue(backups(cluster).contains(former), former + " was deleted");
            assertEquals(1, cluster.admin().get("/cluster-backups/other-series").size());
            assertTrue(notes.contains("the existing backups stay"), notes);
            String again = Restores.preview(cluster, Map.of("backup", former)).toString();
            assertTrue(again.contains("The current accounts"), "it is still its own: " + again);
        }
    }

    private static List<String> backups(EmbeddedCluster cluster) {
        return cluster.admin()
                .post("/restore/backups", Map.of())
                .path("backups")
                .findValuesAsText("id");
    }
}
