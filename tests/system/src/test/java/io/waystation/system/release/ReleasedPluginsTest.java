package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs the sample strategy, as the last release built it, on a node of this release. */
final class ReleasedPluginsTest {
    @Test
    @Tag("full")
    @Tag("upgrade")
    void theSampleStrategyStoresAMessage() throws Exception {
        Path plugin = Released.LATEST.samplePlugin();
        ClusterPlan plan =
                new ClusterPlan(1, 1, ClusterPlan.SINGLE, Map.of("broker.strategy", "hold"));
        try (Deployment nodes =
                new Deployment(Release.CURRENT, plan, ServerKind.WAYSTATION.newDirectory())) {
            Path home = nodes.directory().resolve(Deployment.FIRST);
            Files.copy(
                    plugin, Files.createDirectories(home.resolve("plugins")).resolve("hold.jar"));
            nodes.start();

            nodes.run("send", "T", "hello");
            assertTrue(nodes.run("receive", "T").contains("hello"));
            String groups = nodes.query("broker-group", "list");
            assertTrue(groups.contains("hold"), groups);
        }
    }
}
