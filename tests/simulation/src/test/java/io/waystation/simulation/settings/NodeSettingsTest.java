package io.waystation.simulation.settings;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.LocalApi;
import io.waystation.launcher.home.Home;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Tests reading and saving the settings of three nodes, and their logs, through the first node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Tag("full")
@Tag("simulation")
final class NodeSettingsTest {
    private static final String PATH = "/node-settings";
    private static final String HOURS = "broker.retention.hours";
    private static final String SECRET = "the-secret-of-cluster";

    private EmbeddedCluster cluster;
    private NodeApi api;
    private List<String> files;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new EmbeddedCluster(directory, EmbeddedCluster.Shape.LISTED, 3, Map.of());
        api = cluster.admin();
        files = files();
        cluster.await("all replicas", () -> api.get(PATH + "/apply").path("problems").isEmpty());
    }

    @AfterEach
    void restoreFiles() throws IOException {
        for (int i = 0; i < files.size(); i++) {
            Files.writeString(home(i).settings(), files.get(i));
        }
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private Home home(int node) {
        return new Home(cluster.nodes.get(node).data().getParent());
    }

    private String name(int node) {
        return cluster.nodes.get(node).id().value();
    }

    private List<String> files() throws IOException {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < cluster.nodes.size(); i++) {
            texts.add(Files.readString(home(i).settings()));
        }
        return texts;
    }

    static JsonNode setting(JsonNode settings, String key) {
        return settings.valueStream()
                .filter(each -> each.at("/declaration/key").asText().equals(key))
                .findFirst()
                .orElseThrow();
    }

    private JsonNode setting(String key) {
        return setting(api.get(PATH).path("settings"), key);
    }

    private String refusal(Map<String, String> changes) throws IOException {
        List<String> before = files();
        String message =
                assertThrows(
                                NodeApi.Refused.class,
                                () -> api.post(PATH, Map.of("changes", changes)))
                        .getMessage();
        assertEquals(before, files());
        return message;
    }

    private static void assertContains(Object text, String part) {
        assertTrue(text.toString().contains(part), () -> text + " lacks " + part);
    }

    @Test
    void previewsSavesAndAuditsAValueOfOneNode() throws Exception {
        Map<String, String> changes = Map.of(HOURS, "2d");
        JsonNode plan =
                api.post(PATH, Map.of("nodes", name(1), "changes", changes, "preview", true));
        assertEquals(List.of(""), plan.findValuesAsText("before"));
        assertEquals(List.of("48"), plan.findValuesAsText("after"));
        assertContains(plan.path("effects"), "older than 2 d are deleted permanently");
        assertEquals(files, files());

        assertEquals(plan, api.post(PATH, Map.of("nodes", name(1), "changes", changes)));
        assertEquals(
                List.of(files.get(0), files.get(1) + HOURS + " = 48\n", files.get(2)), files());
        JsonNode hours = setting(HOURS);
        assertEquals("hours", hours.at("/declaration/unit").asText());
        assertEquals(List.of("", "", ""), hours.findValuesAsText("effective"));
        assertEquals(List.of("", "48", ""), hours.findValuesAsText("saved"));
        assertEquals(List.of("IN_EFFECT", "PENDING", "IN_EFFECT"), hours.findValuesAsText("state"));
        assertEquals("[\"" + name(1) + "\"]", api.get(PATH + "/apply").path("pending").toString());
        assertContains(api.get("/audit"), name(1) + ": {" + HOURS + "=}");

        api.post(PATH, Map.of("changes", Map.of(HOURS, "")));
        assertEquals(files, files());
        assertTrue(api.get(PATH + "/apply").path("pending").isEmpty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    broker.retention.hours|soon|must be an integer from 0 to 500000
                    broker.retention.hour|1|did you mean broker.retention.hours
                    broker.retention.hour|''|unknown setting
                    store.journal.fileBytes|20000|a multiple of 4096
                    store.journal.fileBytes|1GB|at least twice
                    console.tls.passwordFile|etc/password|needs console.tls.keystore
                    tls.trust|etc/missing.pem|not a readable file
                    broker.minInSync|4|has only 3 replicas
                    node.id|other|cannot be changed here
                    transport.port|1234|cannot be changed here
                    dr.mode|sync|Sites page
                    node.id = x #|y|A key must have
                    tls.hosts|'a\\nnode.id = x'|line break
                    """)
    void refusesAnInvalidValueAndSavesNothing(String key, String value, String reason)
            throws IOException {
        assertContains(refusal(Map.of(key, value.translateEscapes(), "backup.keep", "3")), reason);
    }

    @Test
    void savesNothingIfOnlyTheLastNodeRefuses() throws IOException {
        Files.writeString(home(0).etc().resolve("phrase"), "passphrase");
        Files.writeString(home(1).etc().resolve("phrase"), "passphrase");
        assertContains(
                refusal(Map.of("backup.passphraseFile", "etc/phrase")),
                name(2) + ": backup.passphraseFile names");
    }

    @Test
    void aQuorumOfAllReplicasNeedsDowntime() {
        assertContains(
                api.post(PATH, Map.of("changes", Map.of("broker.minInSync", "3"))),
                "needs every replica");
        assertContains(
                assertThrows(NodeApi.Refused.class, () -> api.post(PATH + "/apply", Map.of()))
                        .getMessage(),
                "interrupts the service");
    }

    @Test
    void refusesAPortInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertContains(
                    refusal(Map.of("console.port", "" + taken.getLocalPort())), "cannot be opened");
        }
    }

    @Test
    void neverShowsASecret() throws IOException {
        String shown =
                api.post(PATH, Map.of("changes", Map.of("plugin.p.token", SECRET)))
                        + refusal(Map.of("cluster.secret", SECRET))
                        + refusal(Map.of("cluster.secrt", SECRET))
                        + api.get(PATH)
                        + api.get(PATH + "/apply")
                        + api.get("/audit");
        assertFalse(shown.contains(SECRET), shown);
        assertContains(files().getLast(), "plugin.p.token = " + SECRET);
        assertEquals("***", setting("cluster.secret").at("/values/2/effective").asText());
        assertEquals("PENDING", setting("plugin.p.token").at("/values/2/state").asText());
    }

    @Test
    void doesNotRestartANodeWhoseFileWasBrokenByHand() throws IOException {
        Files.writeString(home(2).settings(), "backup.keep = 0\n", StandardOpenOption.APPEND);
        assertEquals("UNKNOWN", setting(HOURS).at("/values/2/state").asText());
        for (String path :
                List.of("/cluster/upgrade", PATH + "/apply", "/nodes/" + name(2) + "/restart")) {
            assertContains(
                    assertThrows(NodeApi.Refused.class, () -> api.post(path, Map.of()))
                            .getMessage(),
                    name(2) + " would not start again");
        }
        api.post(PATH, Map.of("nodes", name(2), "changes", Map.of("backup.keep", "")));
        assertEquals(files, files());
    }

    @Test
    void showsWhereAGroupOverridesANodeSetting() throws Exception {
        long seen = api.get("/configuration").path("revision").asLong();
        api.post(
                "/configuration",
                Map.of("seen", seen, "changes", Map.of("group.g1.retentionBytes", "1GB")));
        cluster.await(
                "the replicas",
                () ->
                        setting(api.get("/configuration/groups"), "retentionBytes")
                                .findValuesAsText("state")
                                .equals(List.of("IN_EFFECT", "IN_EFFECT", "IN_EFFECT")));
        JsonNode options = api.get("/configuration/groups");
        assertEquals(
                "1073741824",
                setting(options, "retentionBytes").at("/values/2/effective").asText());
        assertEquals("1", setting(options, "minZones").at("/values/2/effective").asText());
        assertEquals("g1", setting("broker.retention.bytes").at("/overriddenBy/0").asText());
        assertContains(
                api.post(
                        PATH,
                        Map.of(
                                "changes",
                                Map.of("broker.retention.bytes", "5GB"),
                                "preview",
                                true)),
                "Group g1 keeps its own value");
    }

    @Test
    void theCommandLineChangesAndShowsSettings() throws IOException {
        EmbeddedNode first = cluster.nodes.getFirst();
        try (ApiPort _ = new ApiPort(first)) {
            assertContains(first.execute("settings", "set", "backup.keep=3", "--dry-run"), name(2));
            assertEquals(files, files());
            assertContains(
                    first.execute("settings", "set", "backup.keep=3", "--node", name(2)),
                    "waystation settings apply");
            assertEquals(
                    "backup.keep " + name(2) + " 7 3 7 - PENDING",
                    first.execute("settings", "show", "backup.keep", "--node", name(2))
                            .lines()
                            .toList()
                            .getLast()
                            .replaceAll(" +", " "));
            assertContains(first.execute("settings", "apply", "--dry-run"), "backup.keep");
        }
    }

    @Test
    void readsTheLogsAndTheSupportBundleOfAnotherNode(@TempDir Path out) throws IOException {
        Path log = Files.createDirectories(home(2).log());
        Files.writeString(
                log.resolve("waystation.log"),
                "2030-01-01 INFO first\n2030-01-01 WARN only on the last node\n");
        // Larger than a message between nodes.
        byte[] archive = new byte[(16 << 20) + 1];
        new Random(1).nextBytes(archive);
        Files.write(log.resolve("waystation.1.log.gz"), archive);
        EmbeddedNode first = cluster.nodes.getFirst();
        String logFiles = "/nodes/" + name(2) + "/log/files";
        try (ApiPort _ = new ApiPort(first);
                ApiClient client = LocalApi.connect(home(0), Duration.ofMinutes(1))) {
            assertEquals(
                    "2030-01-01 WARN only on the last node\n",
                    first.execute("node", "log", name(2), "warn", "last"));
            assertArrayEquals(archive, client.download(logFiles + "/waystation.1.log.gz"));
            first.execute("support-bundle", "--node", name(2), "--output", out + "/bundle.zip");
        }
        assertContains(
                assertThrows(
                                NodeApi.Refused.class,
                                () ->
                                        api.get(
                                                logFiles + "/-",
                                                Map.of("file", "../etc/waystation.properties")))
                        .getMessage(),
                "There is no log");
        Map<String, String> bundle = unzip(out.resolve("bundle.zip"));
        assertContains(bundle.get("etc/waystation.properties"), "node.id = " + name(2));
        assertContains(bundle.get("log/waystation.log"), "only on the last node");
        assertContains(bundle.get("broker-groups.json"), "g1");
        assertContains(bundle.get("threads.txt"), "Full thread dump");
        assertFalse(bundle.toString().contains(SECRET));
        assertContains(api.get("/audit"), "EXPORT_SUPPORT_BUNDLE");
    }

    private static Map<String, String> unzip(Path file) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                entries.put(
                        entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return entries;
    }
}
