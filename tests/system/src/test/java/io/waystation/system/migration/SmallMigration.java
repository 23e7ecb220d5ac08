package io.waystation.system.migration;

import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.client.Admin;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One RocketMQ 5.5 broker and one node with the plugin, which is operated by commands. */
final class SmallMigration implements AutoCloseable {
    static final ClientVersion VERSION = ClientVersion.V5_5_0;
    static final String THERE = "broker-a";
    static final String HERE = TestCluster.GROUP;
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("waystation.waitS", 300));

    final MessageServer source;
    final TestCluster node;

    SmallMigration(List<String> sourceSettings, Map<String, String> nodeSettings) {
        source = broker(sourceSettings);
        node = TestCluster.standalone(WARM, nodeSettings);
    }

    static MessageServer broker(List<String> settings) {
        return ServerKind.ROCKETMQ.create(
                ServerSettings.defaults().with(settings).withJvmFlags("-XX:TieredStopAtLevel=1"));
    }

    void startServers() {
        source.start();
        node.start();
        node.setUpAdministrator();
        try (ApiClient admin = node.administrator()) {
            admin.put("/optional-plugins/migration-rocketmq", Map.of());
        }
    }

    /** Creates topics at RocketMQ, and starts or repeats the import. */
    void addTopics(int queues, String... topics) {
        try (RocketClient client = old()) {
            Admin admin = client.admin();
            Stream.of(topics)
                    .forEach(each -> admin.putTopic(source.brokerAddress(), each, queues, 6));
            await(() -> assertTrue(admin.topics().containsAll(List.of(topics))));
        }
        start().requireSuccess();
    }

    Outcome start(String... options) {
        return migrate(
                Stream.concat(
                                Stream.of(
                                        "start",
                                        "--from=" + source.nameServer(),
                                        "--route-refresh=1"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    RocketClient old() {
        return VERSION.connect(source.nameServer());
    }

    RocketClient joined() {
        return VERSION.connect(node.cluster().nameServers());
    }

    Outcome migrate(String... command) {
        return node.execute(
                "n1",
                Stream.concat(Stream.of("migrate"), Stream.of(command)).toArray(String[]::new));
    }

    /** Waits until a change is possible, and makes it. */
    String whenPossible(String... command) {
        String[] preview =
                Stream.concat(Stream.of(command), Stream.of("--dry-run")).toArray(String[]::new);
        await(() -> assertEquals("", migrate(preview).err()));
        return migrate(command).requireSuccess();
    }

    JsonNode status() {
        return node.query("n1", "migrate", "status");
    }

    JsonNode topic(String name) {
        return status().path("topics")
                .valueStream()
                .filter(each -> each.path("topic").asText().equals(name))
                .findAny()
                .orElseThrow();
    }

    void awaitStage(String topic, String stage) {
        await(() -> {
            JsonNode state = topic(topic);
            assertEquals(stage, state.path("stage").asText(), state::toString);
        });
    }

    static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "No '" + part + "' in: " + text);
    }

    static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        try (source) {
            node.close();
        }
    }
}
