package io.waystation.interop;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.apiclient.ApiClient;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.RocketMqProxy;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Follows the manual for what does not migrate by itself: a shared broker name, TLS, POP and gRPC
 * clients, and a cancellation.
 */
@Tag("full")
@Tag("migration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MigrationProceduresTest {
    private static final ClientVersion VERSION = ClientVersion.V5_5_0;
    private static final ClientServiceProvider GRPC = ClientServiceProvider.loadService();
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("waystation.waitS", 300));
    private static final PushOptions WORKERS = PushOptions.of("workers", "jobs").commitEveryMs(500);

    private final int grpcPort = FreePorts.allocate(1);
    private final Path files = ServerKind.ROCKETMQ.newDirectory();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    @AutoClose private MessageServer source;
    @AutoClose private TestCluster nodes;

    @BeforeAll
    void startServers() throws Exception {
        Process openssl =
                new ProcessBuilder(
                                "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=rocketmq -addext subjectAltName=IP:127.0.0.1"
                                        .split(" ", -1))
                        .directory(files.toFile())
                        .start();
        assertEquals(0, openssl.waitFor());
        source =
                ServerKind.ROCKETMQ.create(
                        ServerSettings.defaults()
                                .with(List.of("brokerName=" + TestCluster.GROUP))
                                .withJvmFlags(
                                        "-XX:TieredStopAtLevel=1",
                                        "-Dtls.test.mode.enable=false",
                                        "-Dtls.server.keyPath=" + files.resolve("key.pem"),
                                        "-Dtls.server.certPath=" + files.resolve("cert.pem")));
        source.start();
        nodes =
                TestCluster.beginningWithOne(
                        PROCESS,
                        Map.of("protocol.ports", "grpc@" + grpcPort, "broker.minInSync", "1"));
        nodes.start();
        nodes.setUpAdministrator();
        try (ApiClient admin = nodes.administrator()) {
            admin.put("/optional-plugins/migration-rocketmq", Map.of());
        }
    }

    @Test
    void followsTheProcedures() throws Exception {
        try (RocketClient old = VERSION.connect(source.nameServer())) {
            var admin = old.admin();
            admin.putTopic(source.brokerAddress(), "jobs", 2, 6);
            admin.enablePop(source.brokerAddress(), "jobs", "workers");
            old.mqadmin(
                    "updateTopic",
                    "-b",
                    source.brokerAddress(),
                    "-t",
                    "events",
                    "-a",
                    "+message.type=NORMAL");
            old.mqadmin(
                    "updateTopic",
                    "-b",
                    source.brokerAddress(),
                    "-t",
                    "urgent",
                    "-a",
                    "+message.type=PRIORITY");
            old.mqadmin("updateSubGroup", "-b", source.brokerAddress(), "-g", "listeners");
            await(() ->
                    assertTrue(admin.topics().containsAll(List.of("jobs", "events", "urgent"))));
        }
        migrate(
                1,
                "certificate was rejected",
                "start",
                "--from=" + source.nameServer(),
                "--source-tls");
        migrate(1, "is not a name server", "start", "--from=" + source.brokerAddress());
        start(1, "waystation migrate rename g1");
        try (ApiClient admin = nodes.administrator()) {
            admin.post("/topics", Map.of("name", "unused"));
            migrate(0, "listens on a new port", "rename", "g1", "new-1");
            assertTrue(admin.get("/topics").toString().contains("unused"));
        }
        start(0, "imported");
        try (ApiClient admin = nodes.administrator()) {
            assertTrue(admin.get("/topics/urgent").path("priority").asBoolean());
        }
        movePopGroup();
        moveGrpcGroup();
        migrate(1, "holds messages", "rename", "new-1", "new-2");
        migrate(1, "have not settled at RocketMQ", "cancel");
        migrate(0, "go to RocketMQ", "rollback", "*", "--force");
        await(() -> migrate(0, "remain at Waystation", "cancel", "--dry-run"));
        migrate(0, "remain at Waystation", "cancel");
        migrate(0, "No migration is running", "status");
    }

    private void movePopGroup() {
        try (RocketClient joined = VERSION.connect(nodes.cluster().nameServers())) {
            Producer producer = joined.producer("scheduler");
            try (PushConsumer _ = joined.popConsumer(WORKERS, 30_000, this::receive)) {
                assertEquals("g1", producer.send(Outgoing.of("jobs", "popped")).queue().broker());
                awaitReceived("popped");
                start(0, "Groups workers use POP");
                migrate(1, "clientRebalance=true", "switch", "jobs");
            }
            producer.send(Outgoing.of("jobs", "backlog"));
            joined.pushConsumer(WORKERS, this::receive);
            await(() -> migrate(0, "go to Waystation", "switch", "jobs", "--dry-run"));
            migrate(0, "The routes have changed", "switch", "jobs");
            await(() -> assertEquals("new-1", producer.queues("jobs").getFirst().broker()));
            assertEquals(
                    "new-1",
                    joined.producer("planner")
                            .send(Outgoing.of("jobs", "pulled"))
                            .queue()
                            .broker());
            assertEquals(0, nodes.execute("n1", "send", "jobs", "typed").code());
            awaitReceived("backlog", "pulled", "typed");
        }
    }

    private void moveGrpcGroup() throws Exception {
        String here = "127.0.0.1:" + grpcPort;
        try (RocketMqProxy proxy = new RocketMqProxy(source);
                AutoCloseable _ = listen(proxy.endpoint())) {
            publish(proxy.endpoint(), "before");
            awaitReceived("before");
            await(() -> migrate(1, "through RocketMQ's proxy", "switch", "events", "--dry-run"));
            start(0, "Groups that may use it: listeners");
            try (AutoCloseable _ = listen(here)) {
                migrate(0, "go to Waystation", "switch", "events", "--force");
                publish(proxy.endpoint(), "old producer");
                publish(here, "new producer");
                awaitReceived("old producer", "new producer");
            }
        }
    }

    private AutoCloseable listen(String endpoint) throws Exception {
        return GRPC.newPushConsumerBuilder()
                .setClientConfiguration(configuration(endpoint))
                .setConsumerGroup("listeners")
                .setSubscriptionExpressions(Map.of("events", FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    received.add(UTF_8.decode(message.getBody()).toString());
                    return ConsumeResult.SUCCESS;
                })
                .build();
    }

    private static void publish(String endpoint, String body) throws Exception {
        try (var producer =
                GRPC.newProducerBuilder().setClientConfiguration(configuration(endpoint)).build()) {
            producer.send(
                    GRPC.newMessageBuilder()
                            .setTopic("events")
                            .setBody(body.getBytes(UTF_8))
                            .build());
        }
    }

    private static ClientConfiguration configuration(String endpoint) {
        return ClientConfiguration.newBuilder()
                .setEndpoints(endpoint)
                .enableSsl(false)
                .setRequestTimeout(Duration.ofSeconds(15))
                .build();
    }

    private boolean receive(Received message) {
        received.add(message.body());
        return true;
    }

    private void awaitReceived(String... bodies) {
        await(() -> assertTrue(received.containsAll(List.of(bodies)), received::toString));
    }

    private void start(int exitCode, String text) {
        migrate(
                exitCode,
                text,
                "start",
                "--from=" + source.nameServer(),
                "--source-ca=" + files.resolve("cert.pem"),
                "--route-refresh=1");
    }

    private void migrate(int exitCode, String text, String... command) {
        Outcome outcome =
                nodes.execute(
                        "n1",
                        Stream.concat(Stream.of("migrate"), Stream.of(command))
                                .toArray(String[]::new));
        assertEquals(exitCode, outcome.code(), outcome::toString);
        assertTrue((outcome.out() + outcome.err()).contains(text), outcome::toString);
    }

    private static void await(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(assertion);
    }
}
