package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.LocalCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Writes the fixtures and baselines with the previous release; see {@code
 * tests/system/releases/README.md}.
 */
@EnabledIfSystemProperty(named = "waystation.record", matches = "true")
final class ReleaseRecorder {

    private static final Duration DELAY = Duration.ofSeconds(30);
    private static final int UNCOMMITTED_SEND_MS = 400;

    @Test
    void baselines() throws Exception {
        Files.createDirectories(Release.RECORDED);
        for (String module : JavaApi.MODULES) {
            Files.write(
                    Release.RECORDED.resolve("api-" + module + ".txt"),
                    JavaApi.describe(Release.previous(), module));
        }
        Files.write(
                Release.RECORDED.resolve("cli.txt"), CommandSyntax.describe(Release.previous()));
    }

    @Test
    void exitCodes(@TempDir Path folder) throws Exception {
        try (Deployment nodes = new Deployment(Release.previous(), "single", 1, folder)) {
            nodes.start();
            nodes.run("node", "list");
            Files.write(ExitCodes.GOLDEN, ExitCodes.describe(Release.previous(), nodes));
        }
    }

    @Test
    void standalone(@TempDir Path folder) throws Exception {
        record(new Fixture("single"), folder);
    }

    @Test
    void sync(@TempDir Path folder) throws Exception {
        record(new Fixture("sync"), folder);
    }

    @Test
    void raft(@TempDir Path folder) throws Exception {
        record(new Fixture("raft"), folder);
    }

    /** Adds the requests that {@link OutputShapes} has gained, without replacing the fixtures. */
    @Test
    void addedShapes(@TempDir Path folder) throws Exception {
        for (String strategy :
                System.getProperty("strategies", "single,raft,sync").split(",", -1)) {
            Fixture fixture = new Fixture(strategy);
            try (Deployment nodes =
                    new Deployment(Release.previous(), strategy, 1, folder.resolve(strategy))) {
                fixture.openAndVerify(nodes);
                Set<String> lines = new TreeSet<>(Files.readAllLines(fixture.shapes()));
                lines.addAll(new OutputShapes(nodes).lines());
                Files.write(fixture.shapes(), lines);
            }
        }
    }

    private static void record(Fixture fixture, Path folder) throws Exception {
        Files.createDirectories(Release.RECORDED);
        Fixture.Expected expected;
        try (Deployment nodes = new Deployment(Release.previous(), fixture.strategy(), 1, folder)) {
            nodes.start();
            if (fixture.strategy().equals("sync")) {
                quarantineATail(nodes);
            }
            expected = populate(nodes);
        }
        assertTrue(
                System.currentTimeMillis() < expected.data().dueMs(),
                "the timer has already fired");
        fixture.pack(folder, expected);
        // The release that wrote the fixture must pass the same checks as its successors.
        try (Deployment nodes =
                new Deployment(
                        Release.previous(), fixture.strategy(), 1, folder.resolve("reopened"))) {
            fixture.openAndVerify(nodes);
            Files.write(fixture.shapes(), new OutputShapes(nodes).lines());
        }
    }

    private static Fixture.Expected populate(Deployment nodes) throws Exception {
        try (ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            api.createUsers();
            api.post("/access-control", Map.of("on", true));
            nodes.reopen();
            List<String> paths = new ArrayList<>(List.of("/client-users", "/topics/Orders"));
            if (!nodes.isStandalone()) {
                nodes.run("config", "set", "group.g1.inSyncLagMs=2000");
                paths.add("/configuration/history");
            }
            api.get("/quarantine")
                    .forEach(
                            tail ->
                                    paths.add(
                                            "/quarantine/"
                                                    + tail.path("id").asText()
                                                    + "/messages?from=0"));
            paths.add("/audit");
            nodes.run("group", "create", "Billing");
            SampleData data = SampleData.write(client, "", DELAY);
            if (nodes.isStandalone()) {
                nodes.run(
                        "backup",
                        "create",
                        "--to",
                        nodes.folder().resolve(Fixture.BACKUP).toString());
            } else {
                nodes.cluster().awaitSameState(Deployment.GROUP, Deployment.TIMEOUT);
            }
            Map<String, JsonNode> responses = new TreeMap<>();
            paths.forEach(path -> responses.put(path, api.get(path)));
            return new Fixture.Expected(data, responses);
        }
    }

    /** The first node appends a message that its paused slaves never store, and is replaced. */
    private static void quarantineATail(Deployment nodes) {
        LocalCluster cluster = nodes.cluster();
        List<String> slaves = List.of("n2", "n3");
        if (!cluster.status()
                .master(Deployment.GROUP)
                .orElseThrow()
                .node()
                .equals(Deployment.FIRST)) {
            cluster.handOver(Deployment.GROUP, Deployment.FIRST, Deployment.TIMEOUT);
        }
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(
                                ProducerOptions.group("Tail").timeoutMs(UNCOMMITTED_SEND_MS))) {
            Deployment.eventually()
                    .untilAsserted(() -> producer.send(Message.of("Tail", "committed")));
            cluster.awaitInSync(Deployment.TIMEOUT);
            slaves.forEach(cluster::pause);
            assertThrows(
                    RuntimeException.class, () -> producer.send(Message.of("Tail", "uncommitted")));
            cluster.killAll();
        }
        cluster.start(slaves, Deployment.TIMEOUT);
        cluster.awaitMasters(Deployment.TIMEOUT);
        nodes.start();
        assertTrue(nodes.run("quarantine", "list", "--json").contains("Tail"));
    }
}
