package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Waystation;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.drill.ThreeNodes;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Homes and a backup that the previous release wrote open whole, and scripts see the same output.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class ReleasedDataTest {

    @Test
    void standaloneHome() throws IOException {
        opensAndFinalizes("single");
    }

    @Test
    void raftCluster() throws IOException {
        opensAndFinalizes("raft");
    }

    @Test
    @Tag("full")
    void syncClusterWithQuarantine() throws IOException {
        opensAndFinalizes("sync");
    }

    @Test
    void backupRestoredToANewNode(@TempDir Path unpacked) throws Exception {
        SampleData data = new Fixture("single").unpack(unpacked).data();
        try (Deployment nodes = deploy("single");
                Waystation client = nodes.connect()) {
            nodes.run("backup", "restore", unpacked.resolve(Fixture.BACKUP).toString());
            nodes.start();
            data.verify(client);
            assertEquals(FeatureLevel.LATEST.number(), status(nodes).path("featureLevel").asInt());
            assertEquals(
                    Files.readAllLines(ExitCodes.GOLDEN),
                    ExitCodes.describe(Release.CURRENT, nodes));
        }
    }

    private static void opensAndFinalizes(String strategy) throws IOException {
        Fixture fixture = new Fixture(strategy);
        try (Deployment nodes = deploy(strategy);
                ConsoleApi api = nodes.api()) {
            fixture.openAndVerify(nodes);
            List<String> golden = Files.readAllLines(fixture.shapes());
            Deployment.eventually()
                    .untilAsserted(
                            () ->
                                    assertEquals(
                                            List.of(), new OutputShapes(nodes).missingOf(golden)));

            api.signIn();
            nodes.run("cluster", "finalize-upgrade", "--dry-run");
            assertThrows(
                    IOException.class,
                    () -> api.post("/cluster/finalize-upgrade", Map.of("dryRun", true)));
            assertEquals(
                    1,
                    nodes.attempt(
                                    Deployment.FIRST,
                                    "cluster",
                                    "finalize-upgrade",
                                    "--ignore-node=n9")
                            .code());
            assertEquals(1, status(nodes).path("featureLevel").asInt());

            nodes.run("cluster", "finalize-upgrade");
            Deployment.eventually()
                    .untilAsserted(
                            () -> {
                                JsonNode status = api.get("/cluster");
                                assertEquals(
                                        Set.of(FeatureLevel.LATEST.toString()),
                                        Set.copyOf(status.findValuesAsText("featureLevel")));
                                assertEquals(
                                        1, Set.copyOf(status.findValuesAsText("clusterId")).size());
                            });
            assertTrue(api.get("/audit").findValuesAsText("action").contains("FINALIZE_UPGRADE"));
        }
    }

    private static JsonNode status(Deployment nodes) throws IOException {
        return ThreeNodes.JSON.readTree(nodes.run("cluster", "status", "--json"));
    }

    private static Deployment deploy(String strategy) {
        return new Deployment(Release.CURRENT, strategy, 1, ServerKind.WAYSTATION.emptyFolder());
    }
}
