package io.waystation.system.recovery;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.system.drill.Runbook;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.release.ConsoleApi;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tests {@code waystation cluster recover} on three real nodes, with one group for each strategy.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
@Tag("full")
@Tag("recovery")
final class LostQuorumTest {
    private static final String TOPIC = "orders";
    private static final String SURVIVOR = "n1";
    private static final List<String> LOST = List.of("n2", "n3");
    private static final Set<String> STRATEGIES = Set.of("sync", "async", "raft");
    private static final int COUNT = 60;
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("waystation.waitS", 240));

    @TempDir Path directory;

    /** The bodies of the acknowledged messages. */
    private final Set<String> sent = new TreeSet<>();

    @Test
    void theSurvivorContinuesAndTheEmptiedNodesRejoin() throws Exception {
        try (TestCluster nodes = new TestCluster(PROCESS, 1, "raft", Map.of())) {
            start(nodes, "raft");
            try (ConsoleApi api = new ConsoleApi(nodes.home(SURVIVOR))) {
                api.createUsers();
            }
            nodes.run(SURVIVOR, "config", "set", "group.g1.retentionHours=720");
            send(nodes, "before");
            eventually().untilAsserted(() -> assertEquals(sent, read(nodes)));
            assertEquals(3, recover(nodes, "--yes").code(), "the node is running");
            nodes.cluster().killAll();
            for (String node : LOST) {
                delete(nodes.home(node).resolve("data"));
            }

            nodes.cluster().start(List.of(SURVIVOR), LIMIT);
            Outcome status = CommandLine.run("", "status", "--home=" + nodes.home(SURVIVOR));
            assertEquals(0, status.code());
            assertTrue(status.out().matches("(?s).*degraded.*no controller leader.*"), status::out);
            Outcome refused = nodes.execute(SURVIVOR, "send", TOPIC, "refused");
            assertEquals(1, refused.code());
            assertTrue(refused.err().contains("no controller leader"), refused::err);
            nodes.cluster().kill(SURVIVOR);

            Outcome preview = recover(nodes, "--dry-run");
            assertEquals(0, preview.code(), preview::err);
            assertTrue(preview.err().contains("1 accounts"), preview::err);
            assertEquals(1, recover(nodes).code(), "--yes is missing");
            assertTrue(Files.notExists(nodes.home(SURVIVOR).resolve("data/controller.replaced-1")));
            Outcome recovered = nodes.execute(SURVIVOR, Runbook.command("Most voters"));
            assertEquals(0, recovered.code(), recovered::err);
            assertEquals(preview.out(), recovered.out());
            nodes.cluster().start(List.of(SURVIVOR), LIMIT);
            eventually().untilAsserted(() -> assertEquals(sent, read(nodes)));
            nodes.cluster().start(LOST, LIMIT);

            awaitComplete(nodes);
            assertTrue(
                    send(nodes, "after").stream().allMatch(receipt -> receipt.offset() > 1L << 40));
            assertEquals(0, nodes.query(SURVIVOR, "quarantine", "list").size());
            try (ConsoleApi api = new ConsoleApi(nodes.home("n3"))) {
                api.signIn();
                assertEquals(
                        List.of(ConsoleApi.USER),
                        api.get("/client-users").findValuesAsText("accessKey"));
                assertTrue(api.get("/configuration").toString().contains("\"720\""));
                eventually().until(() -> api.get("/audit").toString().contains("RECOVER_CLUSTER"));
            }
            eventually().untilAsserted(() -> assertEquals(sent, read(nodes)));
            nodes.cluster().kill(SURVIVOR);
            eventually().untilAsserted(() -> assertEquals(sent, read(nodes)));
        }
    }

    @Test
    void nodesThatWereNotLostYieldAndKeepTheirMessages() throws Exception {
        try (TestCluster nodes = new TestCluster(PROCESS, 1, "sync", Map.of())) {
            start(nodes, "sync");
            send(nodes, "before");
            eventually().untilAsserted(() -> assertEquals(sent, read(nodes)));
            Set<String> before = Set.copyOf(sent);
            nodes.cluster().kill(SURVIVOR);
            awaitMasters(nodes);
            send(nodes, "meanwhile");
            eventually().untilAsserted(() -> assertEquals(sent, read(nodes)));
            Outcome recovered = recover(nodes, "--yes");
            assertEquals(0, recovered.code(), recovered::err);

            nodes.cluster().start(List.of(SURVIVOR), LIMIT);

            eventually()
                    .until(() ->
                            nodes.execute(SURVIVOR, "cluster", "check")
                                    .out()
                                    .contains("returned with data"));
            awaitComplete(nodes);
            send(nodes, "after");
            Set<String> quarantined = quarantined(nodes, "n2");
            eventually()
                    .untilAsserted(() -> {
                        Set<String> found = read(nodes);
                        assertTrue(found.containsAll(before));
                        found.addAll(quarantined);
                        assertEquals(sent, found);
                    });
        }
    }

    private static void start(TestCluster nodes, String first) {
        nodes.start();
        for (String strategy : STRATEGIES) {
            if (!strategy.equals(first)) {
                nodes.awaitStable(SURVIVOR);
                nodes.run(
                        SURVIVOR,
                        "broker-group",
                        "create",
                        strategy,
                        "--members=n1+n2+n3",
                        "--strategy=" + strategy);
            }
        }
        awaitComplete(nodes);
        nodes.awaitStable(SURVIVOR);
        nodes.awaitRoutes(STRATEGIES.size());
        // By default, a topic leaves out the weaker async group.
        String groups =
                String.join(
                        ",",
                        STRATEGIES.stream()
                                .map(each -> each.equals(first) ? TestCluster.GROUP : each)
                                .toList());
        nodes.run(SURVIVOR, "topic", "create", TOPIC, "--groups=" + groups);
    }

    /**
     * Waits until the controller has three voters again, and each broker group has three in-sync
     * replicas and uses its original replication strategy.
     */
    private static void awaitComplete(TestCluster nodes) {
        eventually()
                .untilAsserted(() -> {
                    JsonNode groups = nodes.query(SURVIVOR, "broker-group", "list");
                    assertEquals(
                            STRATEGIES,
                            Set.copyOf(groups.findValuesAsText("strategy")),
                            groups::toString);
                    groups.forEach(group ->
                            assertEquals(3, group.path("inSync").size(), groups::toString));
                    assertEquals(
                            List.of("true", "true", "true"),
                            nodes.query(SURVIVOR, "voter", "list").findValuesAsText("votes"));
                });
    }

    private static void awaitMasters(TestCluster nodes) {
        eventually()
                .until(() ->
                        LOST.containsAll(
                                nodes.query("n2", "broker-group", "list")
                                        .findValuesAsText("master")));
    }

    private static Outcome recover(TestCluster nodes, String... options) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("cluster", "recover", "--home=" + nodes.home(SURVIVOR)));
        command.addAll(List.of(options));
        return CommandLine.run("", command.toArray(String[]::new));
    }

    /**
     * Sends at least {@link #COUNT} messages, and continues until every broker group has stored
     * one. Every send must succeed.
     */
    private List<SendReceipt> send(TestCluster nodes, String prefix) {
        List<SendReceipt> receipts = new ArrayList<>();
        try (Waystation client = nodes.connect();
                Producer producer =
                        client.producer(
                                ProducerOptions.group("P").timeoutMs((int) LIMIT.toMillis()))) {
            Awaitility.await()
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        String body = prefix + " " + receipts.size();
                        receipts.add(producer.send(Message.of(TOPIC, body)));
                        sent.add(body);
                        return receipts.size() >= COUNT
                                && receipts.stream()
                                                .map(receipt -> receipt.queue().brokerName())
                                                .distinct()
                                                .count()
                                        == STRATEGIES.size();
                    });
        }
        return receipts;
    }

    private static Set<String> read(TestCluster nodes) {
        Set<String> bodies = new TreeSet<>();
        try (Waystation client = nodes.connect()) {
            Puller puller = client.puller("C");
            for (var queue : puller.queues(TOPIC)) {
                long end = puller.maxOffset(queue);
                for (long offset = 0; offset < end; ) {
                    PullResult result = puller.pull(queue, offset, "*", 32, 0);
                    result.messages().forEach(message -> bodies.add(message.text()));
                    offset = result.nextOffset() > offset ? result.nextOffset() : end;
                }
            }
        }
        return bodies;
    }

    private Set<String> quarantined(TestCluster nodes, String node) throws IOException {
        Set<String> bodies = new TreeSet<>();
        for (JsonNode entry : nodes.query(node, "quarantine", "list")) {
            if (entry.path("node").asText(node).equals(node)) {
                Path out = Files.createTempDirectory(directory, "export");
                Outcome exported =
                        nodes.execute(
                                node,
                                "quarantine",
                                "export",
                                entry.path("id").asText(),
                                "--out=" + out);
                assertEquals(0, exported.code(), exported::err);
                for (String line : Files.readAllLines(out.resolve("messages.jsonl"))) {
                    byte[] body =
                            Base64.getDecoder()
                                    .decode(TestCluster.JSON.readTree(line).path("body").asText());
                    bodies.add(new String(body, StandardCharsets.UTF_8));
                }
            }
        }
        return bodies;
    }

    private static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions();
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> paths = Files.walk(tree)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
