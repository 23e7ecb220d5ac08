package io.waystation.interop;

import static io.waystation.interop.MappedNodes.HOST;
import static io.waystation.interop.MappedNodes.await;
import static io.waystation.interop.MappedNodes.outside;
import static io.waystation.interop.MappedNodes.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.client.Admin;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import javax.jms.JMSContext;
import javax.jms.Queue;

/** Tests clients inside and outside a container network, whose ports differ outside. */
@Tag("full")
@Tag("interop")
final class MappedPortsTest {
    private static final List<String> NAMES = TestCluster.NAMES;
    private static final int NAME_SERVER = 19_876;
    private static final int BROKER = 10_911;
    private static final int SECOND_GROUP = 10_921;
    private static final int GRPC = 8081;
    private static final String CLUSTER =
"""
cluster.secret = mapped-ports-test-secret
cluster.nodes = n1@n1:10913,n2@n2:10913,n3@n3:10913
nameserver.list = n1:9876,n2:9876,n3:9876
broker.groups = g1@n1+n2+n3
broker.strategy = sync
tls.mode = permissive
""";

    @Test
    void aNodeWaitsForItsNameAndServesEveryClient() throws Exception {
        try (MappedNodes nodes = new MappedNodes(List.of("n1"))) {
            start(nodes, "n1", "");
            nodes.awaitOutput("n1", "waiting for its DNS record");
            assertContains(nodes.inside("n1", "status"), "starting", "advertised.address=n1");
            nodes.network.register("n1");
            nodes.awaitOutput("n1", "READY ");
            nodes.inside("n1", "topic create orders");
            nodes.inside("n1", "send orders from-inside");

            String nameServer = outside("n1", NAME_SERVER);
            for (ClientVersion version : List.of(ClientVersion.V4_9_8, ClientVersion.V5_5_0)) {
                try (RocketClient client = version.connect(nameServer)) {
                    Sent sent =
                            client.producer("shop").send(Outgoing.of("orders", "from-" + version));
                    assertContains(client.mqadmin("clusterList"), outside("n1", BROKER));
                    String query =
                            "queryMsgById -i "
                                    + sent.offsetMsgId()
                                    + (version == ClientVersion.V4_9_8 ? "" : " -t orders");
                    assertContains(
                            client.mqadmin(query.split(" ")), sent.msgId(), outside("n1", BROKER));
                }
            }
            sendByGrpc("n1");
            assertContains(
                    onHost(nameServer, "receive orders"),
                    "from-inside",
                    "from-4.9.8",
                    "from-5.5.0",
                    "from-grpc");

            nodes.inside("n1", "settings set advertised.address=mistyped");
            nodes.kill("n1");
            nodes.start("n1");
            nodes.awaitOutput("n1", "Restarting with the previous settings");
            nodes.awaitOutput("n1", "nameserver=n1:9876");
        }
    }

    @Test
    void aNodeDoesNotDialItsOwnAdvertisedPorts() throws Exception {
        try (MappedNodes nodes = new MappedNodes(List.of("n1"))) {
            nodes.publish("n1", 9876, BROKER, GRPC);
            nodes.configure(
                    "n1",
"""
advertised.address = %s
nameserver.advertisedPort = %d
broker.advertisedPort = %d
"""
                            .formatted(HOST, port("n1", 9876), port("n1", BROKER)));
            nodes.start("n1");
            nodes.awaitOutput("n1", "READY ");

            onHost(outside("n1", 9876), "send orders first");
            sendByGrpc("n1");
            assertContains(nodes.inside("n1", "broker-group list --json"), outside("n1", BROKER));
            assertContains(onHost(outside("n1", 9876), "receive orders"), "from-grpc");
        }
    }

    @Test
    void clientsOnBothSidesFollowAFailoverANewAddressAndANewGroup() throws Exception {
        String nameServers =
                NAMES.stream()
                        .map(node -> outside(node, NAME_SERVER))
                        .collect(Collectors.joining(";"));
        try (MappedNodes nodes = new MappedNodes(NAMES);
                RocketClient client = ClientVersion.V5_5_0.connect(outside("n2", NAME_SERVER))) {
            startCluster(nodes);
            nodes.inside("n1", "topic create orders");
            Admin admin = client.admin();
            awaitReplicas(admin, "g1", BROKER);
            assertEquals(outside("n1", BROKER), admin.brokers().get("g1").get(0L));
            Path ca =
                    Files.writeString(
                            nodes.home("n1").resolveSibling("ca.pem"),
                            nodes.inside("n1", "tls ca"));
            String url = "waystation://" + nameServers.replace(';', ',') + "?trustStore=" + ca;

            try (JMSContext jms = new WaystationConnectionFactory(url).createContext()) {
                Queue queue = jms.createQueue("invoices");
                jms.createProducer().send(queue, "before");
                nodes.kill("n1");
                jms.createProducer().send(queue, "after");
                var consumer = jms.createConsumer(queue);
                assertEquals("before", consumer.receiveBody(String.class, 60_000));
                assertEquals("after", consumer.receiveBody(String.class, 60_000));
            }
            client.producer("shop").send(Outgoing.of("orders", "from-outside"));
            nodes.inside("n3", "send orders from-inside");
            onHost(nameServers, "send orders from-host --ca=" + ca);

            nodes.awaitOutput("n2", nodes.network.renumber("n1"));
            // That lookup is fresh, so the JVM's default cache would keep it for 30 s.
            Instant moved = Instant.now();
            nodes.awaitOutput("n2", nodes.network.renumber("n1"));
            Duration delay = Duration.between(moved, Instant.now());
            System.out.println("A peer dialled the new address after " + delay);
            assertTrue(delay.toSeconds() < 20, delay::toString);
            nodes.start("n1");
            nodes.awaitOutput("n1", "READY ");
            awaitReplicas(admin, "g1", BROKER);
            nodes.awaitHealthy("n2");

            nodes.inside("n2", "broker-group hand-over g1 n1");
            sendByGrpc("n2");
            assertContains(
                    onHost(nameServers, "receive orders --ca=" + ca),
                    "from-outside",
                    "from-inside",
                    "from-host",
                    "from-grpc");

            nodes.inside("n2", "broker-group create g2");
            awaitReplicas(admin, "g2", SECOND_GROUP);
        }
    }

    /** The other nodes start before the last one has a name. */
    private static void startCluster(MappedNodes nodes) throws IOException {
        nodes.network.register("n1");
        nodes.network.register("n2");
        for (String node : NAMES) {
            start(nodes, node, CLUSTER);
        }
        await().ignoreExceptions()
                .until(() ->
                        Files.readString(nodes.home("n1").resolve("log/waystation.log"))
                                .contains("Name server listening"));
        nodes.network.register("n3");
        NAMES.forEach(node -> nodes.awaitOutput(node, "READY "));
        nodes.awaitHealthy("n1");
    }

    private static void start(MappedNodes nodes, String node, String settings) throws IOException {
        nodes.publish(node, NAME_SERVER, BROKER, SECOND_GROUP, GRPC);
        nodes.configure(
                node,
                settings
                        +
"""
advertised.address = %s
external.address = %s
external.brokerPort = %d
"""
                                .formatted(node, HOST, port(node, BROKER)));
        nodes.start(node);
    }

    private static void awaitReplicas(Admin admin, String group, int port) {
        Set<String> expected =
                NAMES.stream().map(node -> outside(node, port)).collect(Collectors.toSet());
        await().untilAsserted(() ->
                assertEquals(
                        expected,
                        Set.copyOf(admin.brokers().getOrDefault(group, Map.of()).values())));
    }

    private static void sendByGrpc(String node) throws Exception {
        ClientServiceProvider provider = ClientServiceProvider.loadService();
        ClientConfiguration configuration =
                ClientConfiguration.newBuilder()
                        .setEndpoints(outside(node, GRPC))
                        .setRequestTimeout(Duration.ofSeconds(30))
                        .build();
        try (Producer producer =
                provider.newProducerBuilder().setClientConfiguration(configuration).build()) {
            producer.send(
                    provider.newMessageBuilder()
                            .setTopic("orders")
                            .setBody("from-grpc".getBytes(StandardCharsets.UTF_8))
                            .build());
        }
    }

    private static String onHost(String nameServers, String command) {
        CommandLine.Outcome outcome =
                CommandLine.runInProcess((command + " --nameserver=" + nameServers).split(" "));
        assertEquals(0, outcome.code(), outcome::toString);
        return outcome.out();
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), part + " is not in " + text);
        }
    }
}
