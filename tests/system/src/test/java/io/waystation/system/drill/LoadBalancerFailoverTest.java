package io.waystation.system.drill;

import static io.waystation.system.drill.TestCluster.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Sent;
import io.waystation.system.server.HaProxy;
import io.waystation.system.server.NodeKind;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Tests a published address with HAProxy, node processes and RocketMQ's default clients. */
@Tag("full")
@Tag("drills")
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a cluster of nodes")
final class LoadBalancerFailoverTest {
    private static final String TOPIC = "orders";

    /**
     * Without the balancer, the clients would wait for their first refresh, 30 s after they start.
     * A RocketMQ 4 consumer would wait as long for a pull that HAProxy has cut off.
     */
    private static final Duration BEFORE_REFRESH = Duration.ofSeconds(20);

    private int round;

    @Test
    void clientsFollowTheMasterAndSurviveTheBalancer() throws Exception {
        try (TestCluster nodes = new TestCluster(NodeKind.PROCESS, 1, "sync", Map.of()).start()) {
            nodes.awaitStable("n1");
            nodes.run("n1", "config", "set", "cluster.failureDetectionMs=3s");
            nodes.run("n1", "topic", "create", TOPIC);
            nodes.setUpAdministrator();
            try (ApiClient api = nodes.administrator()) {
                api.post("/settings", Map.of("TRUSTED_PROXIES", "127.0.0.1"));
            }
            GeneratedBalancer balancer = new GeneratedBalancer(nodes.cluster());
            balancer.publish(GROUP);
            awaitCheck(nodes, "the alarm", "PUBLISHED_ADDRESS");
            awaitNodeAddress(nodes);

            try (HaProxy proxy = balancer.start(true)) {
                balancer.awaitPublished(GROUP);
                awaitCheck(nodes, "the advice", "CLIENTS_FOLLOW_ADDRESS");
                String nameServer = balancer.address("nameservers");
                handOver(nodes, nameServer);
                failOver(
                        nodes,
                        nameServer,
                        nodes.cluster()::kill,
                        node -> nodes.cluster().start(List.of(node), TestCluster.LIMIT));
                failOver(nodes, nameServer, nodes.cluster()::pause, nodes.cluster()::resume);
                loseBalancer(nodes, proxy);
            }
        }
    }

    @Test
    void aReplicaThatTheFileLacksIsReportedUntilAReload() throws Exception {
        try (TestCluster nodes = new TestCluster(NodeKind.PROCESS, 1, "sync", Map.of()).start()) {
            nodes.awaitStable("n1");
            nodes.run("n1", "config", "set", "cluster.failureDetectionMs=3s");
            nodes.run("n1", "topic", "create", TOPIC);
            GeneratedBalancer balancer = new GeneratedBalancer(nodes.cluster());
            String file = balancer.file(false);
            String slave =
                    nodes.query("n1", "broker-group", "list")
                            .path(0)
                            .path("replicas")
                            .valueStream()
                            .filter(replica -> replica.path("state").asText().equals("SLAVE"))
                            .findFirst()
                            .orElseThrow()
                            .path("address")
                            .asText();
            try (HaProxy outdated =
                    HaProxy.generated(
                            balancer.directory("outdated"),
                            file.replaceAll(".* " + Pattern.quote(slave) + "\n", ""))) {
                balancer.publish(GROUP);
                balancer.awaitPublished(GROUP);
                awaitCheck(nodes, "the alarm", "BALANCER_NOT_CHECKING");
                assertFalse(
                        nodes.execute("n1", "cluster", "check", "--json")
                                .out()
                                .contains("CLIENTS_FOLLOW_ADDRESS"));

                try (DefaultClients old =
                        new DefaultClients(ClientVersion.V4_9_8, nodes.cluster().nameServers())) {
                    old.consume(TOPIC);
                    awaitDelivery(old, send(List.of(old), TestCluster.LIMIT), TestCluster.LIMIT);
                    awaitOffset(nodes, ClientVersion.V4_9_8.name());
                    try (HaProxy _ = outdated.reload(balancer.directory("reloaded"), file)) {
                        // A process that kept its connections would no longer close them for a
                        // failed master.
                        Awaitility.await()
                                .atMost(BEFORE_REFRESH)
                                .until(() -> !outdated.isRunning());
                        awaitDelivery(old, send(List.of(old), BEFORE_REFRESH), BEFORE_REFRESH);
                        System.out.println(old.describePauses());
                        awaitCheck(nodes, "the advice", "CLIENTS_FOLLOW_ADDRESS");
                    }
                }
            }
        }
    }

    private void handOver(TestCluster nodes, String nameServer) {
        String next = nodes.master().equals("n1") ? "n2" : "n1";
        try (DefaultClients old = new DefaultClients(ClientVersion.V4_9_8, nameServer)) {
            old.consume(TOPIC);
            awaitDelivery(old, send(List.of(old), TestCluster.LIMIT), TestCluster.LIMIT);
            nodes.run("n1", "broker-group", "hand-over", GROUP, next);
            // Until HAProxy has closed the old connections, the former master still serves them.
            long closedNs = System.nanoTime() + Duration.ofSeconds(3).toNanos();
            do {
                awaitDelivery(old, send(List.of(old), BEFORE_REFRESH), BEFORE_REFRESH);
            } while (System.nanoTime() - closedNs < 0);
        }
        nodes.awaitInSync("n1");
    }

    private void failOver(
            TestCluster nodes, String nameServer, Consumer<String> fault, Consumer<String> repair) {
        String master = nodes.master();
        try (DefaultClients old = new DefaultClients(ClientVersion.V4_9_8, nameServer);
                DefaultClients current = new DefaultClients(ClientVersion.V5_5_0, nameServer)) {
            List<DefaultClients> clients = List.of(old, current);
            clients.forEach(each -> each.consume(TOPIC));
            Set<String> before = send(clients, TestCluster.LIMIT);
            clients.forEach(each -> awaitDelivery(each, before, TestCluster.LIMIT));

            fault.accept(master);
            Set<String> after = send(clients, BEFORE_REFRESH);
            awaitDelivery(current, after, BEFORE_REFRESH);
            awaitDelivery(old, after, BEFORE_REFRESH);
            System.out.println(old.describePauses() + "\n" + current.describePauses());
            repair.accept(master);
        }
        nodes.awaitInSync("n1");
    }

    /** Sends with every producer, retrying as an application would, and returns the bodies. */
    private Set<String> send(List<DefaultClients> clients, Duration limit) {
        Map<String, Supplier<Sent>> unsent = new HashMap<>();
        String suffix = " " + ++round;
        for (DefaultClients each : clients) {
            each.senders()
                    .forEach((name, sender) ->
                            unsent.put(name + suffix, () -> sender.apply(TOPIC, name + suffix)));
        }
        Set<String> bodies = Set.copyOf(unsent.keySet());
        Awaitility.await()
                .atMost(limit)
                .untilAsserted(() -> {
                    unsent.values().removeIf(LoadBalancerFailoverTest::succeeds);
                    assertEquals(Set.of(), unsent.keySet());
                });
        return bodies;
    }

    /** The broker makes only a consumer group with an offset repeat the pulls that were cut off. */
    private static void awaitOffset(TestCluster nodes, String group) {
        Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .until(
                        () -> nodes.query("n1", "group", "show", group).findValues("committed"),
                        offsets -> offsets.stream().anyMatch(offset -> offset.asLong() > 0));
    }

    private static void awaitDelivery(DefaultClients clients, Set<String> bodies, Duration limit) {
        Awaitility.await().atMost(limit).until(() -> clients.received().containsAll(bodies));
    }

    private static boolean succeeds(Supplier<Sent> send) {
        try {
            return send.get().offset() >= 0;
        } catch (RuntimeException failed) {
            return false;
        }
    }

    private static void loseBalancer(TestCluster nodes, HaProxy proxy) throws Exception {
        JsonNode before = nodes.query("n1", "broker-group", "list").path(0).path("term");
        try (Waystation client = nodes.connect()) {
            Producer producer = client.producer(ProducerOptions.group("own"));
            producer.send(Message.of(TOPIC, "through the balancer"));
            proxy.kill();
            producer.send(Message.of(TOPIC, "to the node"));
        }
        awaitCheck(nodes, "the alarm", "PUBLISHED_ADDRESS");
        awaitNodeAddress(nodes);
        assertEquals(before, nodes.query("n1", "broker-group", "list").path(0).path("term"));
        assertEquals(List.of("AVAILABLE"), probeResults(nodes));
    }

    private static List<String> probeResults(TestCluster nodes) {
        try (ApiClient api = nodes.administrator()) {
            return api.get("/cluster/probes").findValuesAsText("result");
        }
    }

    private static void awaitNodeAddress(TestCluster nodes) throws Exception {
        try (Waystation client = nodes.connect()) {
            nodes.await(
                    "the master's own address",
                    () -> client.admin().cluster().masters().toString().startsWith("[127.0.0.1:"));
        }
    }

    private static void awaitCheck(TestCluster nodes, String what, String finding)
            throws Exception {
        nodes.await(
                what,
                () -> nodes.execute("n1", "cluster", "check", "--json").out().contains(finding));
    }
}
