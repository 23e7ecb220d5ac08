package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.spi.cluster.FeatureLevel;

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
 * Records the data fixtures and API baselines for the compatibility tests, by running the latest
 * release. See {@code tests/system/releases/README.md}.
 */
@EnabledIfSystemProperty(named = "waystation.record", matches = "true")
final class ReleaseRecorder {

    private static final Released RELEASE = Released.LATEST;
    private static final Duration DELAY = Duration.ofSeconds(80);
    private static final Duration SHORT_DELAY = Duration.ofSeconds(30);
    private static final int UNCOMMITTED_SEND_MS = 400;

    @Test
    void baselines() throws Exception {
        Path directory = Files.createDirectories(RELEASE.recorded());
        for (String module : JavaApi.MODULES) {
            Files.write(
                    directory.resolve("api-" + module + ".txt"),
                    JavaApi.describe(RELEASE.installed(), module));
        }
        Files.write(directory.resolve("cli.txt"), CommandSyntax.describe(RELEASE.installed()));
    }

    @Test
    void manual() throws Exception {
        Path docs = Release.manual(RELEASE.commit());
        Files.write(ManualExamples.COMMANDS, ManualExamples.commands(docs, RELEASE.installed()));
        Files.write(ManualExamples.SETTINGS, ManualExamples.settings(docs, RELEASE.installed()));
    }

    @Test
    void unfinalized(@TempDir Path directory) throws Exception {
        for (UnfinalizedHome home : UnfinalizedHome.ALL) {
            if (home.ranBy() == RELEASE) {
                home.record(Files.createTempDirectory(directory, "home"));
            }
        }
    }

    @Test
    void standalone(@TempDir Path directory) throws Exception {
        record(new Fixture(RELEASE, "single"), directory);
    }

    @Test
    void sync(@TempDir Path directory) throws Exception {
        record(new Fixture(RELEASE, "sync"), directory);
    }

    @Test
    void raft(@TempDir Path directory) throws Exception {
        record(new Fixture(RELEASE, "raft"), directory);
    }

    @Test
    void sites(@TempDir Path directory) throws Exception {
        record(new Fixture(RELEASE, Fixture.SITES), directory);
    }

    @Test
    void groups(@TempDir Path directory) throws Exception {
        Fixture fixture = new Fixture(RELEASE, Fixture.GROUPS);
        Files.createDirectories(RELEASE.recorded());
        try (Deployment nodes = fixture.deploy(RELEASE.installed(), directory)) {
            nodes.start();
            Fixture.Expected expected = populateGroups(nodes);
            nodes.cluster().killAll();
            packAndVerify(fixture, nodes, expected);
        }
    }

    /**
     * Updates the golden files after requests were added to {@link OutputShapes}. The recorded
     * fixtures are left unchanged.
     */
    @Test
    void addedShapes(@TempDir Path directory) throws Exception {
        for (String name :
                System.getProperty("fixtures", "single,raft,sync,sites").split(",", -1)) {
            Fixture fixture = new Fixture(RELEASE, name);
            try (Deployment nodes = fixture.deploy(RELEASE.installed(), directory.resolve(name))) {
                fixture.openAndVerify(nodes);
                Set<String> lines = new TreeSet<>(Files.readAllLines(fixture.shapes()));
                lines.addAll(new OutputShapes(fixture, nodes).lines());
                Files.write(fixture.shapes(), lines);
            }
        }
    }

    private static void record(Fixture fixture, Path directory) throws Exception {
        Files.createDirectories(RELEASE.recorded());
        try (Deployment nodes = fixture.deploy(RELEASE.installed(), directory)) {
            nodes.start();
            if (fixture.name().equals("sync")) {
                quarantineATail(nodes);
            }
            Fixture.Expected expected;
            // The backlogs' consumers must hold their messages until the nodes are killed.
            try (JmsBacklog backlog = new JmsBacklog(nodes);
                    PackedBacklog packed = new PackedBacklog(nodes)) {
                expected = populate(fixture, nodes, backlog, packed);
                nodes.cluster().killAll();
            }
            packAndVerify(fixture, nodes, expected);
            Files.write(fixture.shapes(), new OutputShapes(fixture, nodes).lines());
            if (nodes.isStandalone()) {
                Files.write(ExitCodes.GOLDEN, ExitCodes.describe(RELEASE.installed(), nodes));
            }
        }
    }

    private static void packAndVerify(Fixture fixture, Deployment nodes, Fixture.Expected expected)
            throws Exception {
        assertTrue(
                System.currentTimeMillis() < expected.data().dueMs(),
                "the timer has already fired");
        fixture.pack(nodes, expected);
        // The release that wrote the fixture must pass the same checks as its successors.
        fixture.startAndVerify(nodes, expected);
    }

    private static Fixture.Expected populateGroups(Deployment nodes) throws Exception {
        try (ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            api.createUsers();
            nodes.awaitWritable();
            new ReaderData(nodes).write();
            new BalancerData(nodes).write();
            SampleData data = SampleData.write(client, "", SHORT_DELAY);
            for (ClusterPlan.Group group : nodes.cluster().plan().placement()) {
                nodes.cluster().awaitSameState(group.name(), Deployment.TIMEOUT);
            }
            String history = "/configuration/history";
            return new Fixture.Expected(data, Map.of(history, api.get(history)));
        }
    }

    private static Fixture.Expected populate(
            Fixture fixture, Deployment nodes, JmsBacklog backlog, PackedBacklog packed)
            throws Exception {
        try (ConsoleApi api = nodes.api();
                Waystation client = nodes.connect()) {
            api.createUsers();
            List<String> paths =
                    new ArrayList<>(
                            List.of("/client-users", "/topics/Orders", "/tokens", "/backups"));
            Map<String, JsonNode> responses = new TreeMap<>();
            if (fixture.name().equals(Fixture.SITES)) {
                nodes.switchOver("b");
                nodes.switchOver("a");
                nodes.makeLinkSynchronous();
            } else {
                api.post("/access-control", Map.of("on", true));
                nodes.reopen();
            }
            if (!nodes.isStandalone()) {
                nodes.awaitStable(nodes.nodes().getFirst());
                nodes.run("config", "set", "group.g1.inSyncLagMs=2000", "group.g1.minZones=1");
                paths.add("/configuration/history");
            }
            if (fixture.name().equals("raft")) {
                createAndDeleteAGroup(nodes, api);
                nodes.enforceTls(api);
                responses.put("/tls", fields(api.get("/tls"), "mode"));
            }
            api.post("/tokens", Map.of("name", "monitoring"));
            for (JsonNode tail : api.get("/quarantine")) {
                paths.add("/quarantine/" + tail.path("id").asText() + "/messages?from=0");
            }
            paths.addAll(List.of("/audit", "/jms/policies", "/jms/queues/KEPT/messages"));
            nodes.awaitWritable();
            nodes.run("group", "create", "Billing");

            new JmsData(nodes, nodes.release(), "").write(api);
            new LevelThreeData(nodes, nodes.release()).write(api);
            if (fixture.hasEchoPlugin()) {
                EchoPlugin.install(nodes, api);
            }
            writeLevelFour(fixture, nodes, api);
            paths.addAll(LevelFourData.PATHS);
            responses.put("/secrets", fields(api.get("/secrets"), "keyId", "passphraseSetMs"));
            if (fixture.hasOptionalPlugins()) {
                paths.add("/bridge-brokers");
            }
            new LevelFiveData(nodes).write(api);
            paths.addAll(List.of(LevelFiveData.AUDIT, LevelFiveData.REMOVALS));
            writeLevelSix(fixture, nodes, api, packed);
            backlog.write(api);
            SampleData data = SampleData.write(client, "", DELAY);
            backlog.schedule(api, data.dueMs());
            if (fixture.hasClusterBackup()) {
                responses.put("/cluster-backups", backUpCluster(nodes, api));
            }
            if (List.of("single", "raft").contains(fixture.name())) {
                String to = "--to=" + nodes.directory().resolve(Fixture.BACKUP);
                if (fixture.release().level() < FeatureLevel.V7.number()) {
                    nodes.run("backup", "create", to);
                } else {
                    nodes.run("backup", "create", to, "--no-encryption");
                }
            }
            if (!nodes.isStandalone()) {
                nodes.cluster().awaitSameState(Deployment.GROUP, Deployment.TIMEOUT);
            }
            paths.forEach(path -> responses.put(path, api.get(path)));
            responses.put("/cluster", fields(api.get("/cluster"), "featureLevel", "clusterId"));
            return new Fixture.Expected(data, responses);
        }
    }

    private static void writeLevelFour(Fixture fixture, Deployment nodes, ConsoleApi api)
            throws Exception {
        new SparseData(nodes).write();
        new LevelFourData(nodes).write(api);
        new RotatedSecrets(nodes).write(api);
        if (fixture.hasOptionalPlugins()) {
            new BridgeData(nodes).write(api);
            new BridgeData(nodes).deleteClient(api);
            new MigrationData(nodes).write(api);
        }
    }

    private static void writeLevelSix(
            Fixture fixture, Deployment nodes, ConsoleApi api, PackedBacklog packed)
            throws Exception {
        ProtocolData.install(api);
        if (fixture.name().equals(Fixture.SITES)) {
            // Each site has its own plugins, and the test reads the messages at the mirror.
            try (ConsoleApi mirror = new ConsoleApi(nodes.cluster().home("b1"))) {
                mirror.signIn();
                ProtocolData.install(mirror);
            }
        }
        // The protocols need level 6 at every site, which is also the condition for packs.
        new ProtocolData(nodes).write(api);
        packed.write(api);
        new PriorityData(nodes).write();
    }

    /** Takes an encrypted cluster backup, and returns the schedule and the history. */
    private static JsonNode backUpCluster(Deployment nodes, ConsoleApi api) throws Exception {
        Path target = Files.createDirectory(nodes.directory().resolve(Fixture.CLUSTER_BACKUPS));
        api.put(
                "/cluster-backups/schedule",
                Map.of(
                        "location",
                        target.toString(),
                        "intervalMinutes",
                        0,
                        "passphrase",
                        LevelThreeData.PASSPHRASE));
        api.post("/cluster-backups", Map.of());
        JsonNode status =
                Deployment.eventually()
                        .until(
                                () -> api.get("/cluster-backups"),
                                backups -> backups.at("/runs/0/state").asText().equals("DONE"));
        return fields(status, "schedule", "runs");
    }

    private static JsonNode fields(JsonNode object, String... names) {
        return ((ObjectNode) object).retain(names);
    }

    private static void createAndDeleteAGroup(Deployment nodes, ConsoleApi api) throws Exception {
        nodes.awaitStable(Deployment.FIRST);
        nodes.run("broker-group", "create", "g2", "--members=n1", "--strategy=raft");
        nodes.query("broker-group", "delete", "g2", "--force", "--dry-run");
        nodes.run("broker-group", "delete", "g2", "--force");
        Deployment.eventually().until(() -> api.get("/topology").path("groups").size() == 1);
    }

    /**
     * Creates a quarantined log tail: the first node appends a message that its paused slaves never
     * store, and one of them then becomes the master.
     */
    private static void quarantineATail(Deployment nodes) {
        LocalCluster cluster = nodes.cluster();
        List<String> slaves = List.of("n2", "n3");
        nodes.makeMaster(Deployment.GROUP, Deployment.FIRST);
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(
                                ProducerOptions.group("Tail").timeoutMs(UNCOMMITTED_SEND_MS))) {
            // Retry the first send, because the producer's short timeout can expire while it
            // connects and the topic is created.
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
        assertTrue(nodes.query("quarantine", "list", "--json").contains("Tail"));
    }
}
