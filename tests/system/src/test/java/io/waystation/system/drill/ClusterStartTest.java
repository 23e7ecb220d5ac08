package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Tests that the start of a local cluster ends only when clients can find every master. */
@Tag("full")
@Tag("cluster")
final class ClusterStartTest {
    @Test
    void waitsForTheRoutesOfAllGroups() throws IOException {
        try (ThreeNodes nodes = new ThreeNodes(3, ClusterPlan.SINGLE, Map.of())) {
            LocalCluster cluster = nodes.cluster();
            Path file = nodes.home("n3").resolve("etc/waystation.properties");
            String settings = Files.readString(file);
            // Without a list of its peers, n3 accepts writes but shares no routes.
            Files.writeString(
                    file, settings.replaceAll("(nameserver|hazelcast)\\.list = .*\n", ""));
            cluster.start(ThreeNodes.NAMES, ThreeNodes.LIMIT);
            cluster.awaitMasters(ThreeNodes.LIMIT);

            String error =
                    assertThrows(ClusterException.class, () -> cluster.start(Duration.ofSeconds(5)))
                            .getMessage();
            assertTrue(error.contains("name server"), error);

            cluster.kill("n3");
            Files.writeString(file, settings);
            cluster.start(ThreeNodes.LIMIT);
            try (Waystation client = nodes.connect()) {
                assertEquals(3, client.admin().cluster().masters().size());
            }
        }
    }
}
