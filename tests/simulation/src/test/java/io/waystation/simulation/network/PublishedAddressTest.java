package io.waystation.simulation.network;

import static io.waystation.simulation.site.SiteNodes.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.simulation.embedded.EmbeddedNodes;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.site.SiteNodes;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.system.server.HaProxy;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.CallException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import javax.jms.JMSContext;

/** Tests published addresses on whole nodes. HAProxy listens on another loopback address. */
@Tag("full")
@Tag("cluster")
final class PublishedAddressTest {
    private static final String HOST = "127.0.0.2";
    private static final String KEY = "group.g1.publishedAddress";

    private static final String MARK_CLIENTS = "\n tcp-request connection set-src ipv4(192.0.2.7)";

    @TempDir Path directory;

    @Test
    void refusesAddressesThatCannotWork() throws Exception {
        try (EmbeddedCluster nodes = new EmbeddedCluster(directory, Shape.JOINED, 1, Map.of())) {
            NodeApi api = nodes.admin();
            awaitLevel(nodes, "n1");
            for (String invalid :
                    List.of(
                            "lb",
                            "lb:0",
                            "lb:65536",
                            "0.0.0.0:1",
                            "a:1,b:2",
                            "tcp://lb:1",
                            "lb:1\nbind :2",
                            "::1:1")) {
                assertRefused("one host and port", () -> set(api, KEY, invalid));
            }
            assertRefused("is the address of node", () -> set(api, KEY, nodes.brokerAddress("n1")));
            set(api, KEY, address(nodes, "n1"));
            assertRefused(
                    "cannot publish the same address",
                    () -> set(api, "group.fresh.publishedAddress", address(nodes, "n1")));
            assertRefused("but not both", () -> set(api, "group.g1.floatingAddress", "192.0.2.1"));
            assertRefused(
                    "must be an IP address",
                    () -> api.get("/cluster/load-balancer", Map.of("bind", "lb:1")));
        }
    }

    @Test
    void tlsNeedsTheBalancersHostInTheCertificate() throws Exception {
        try (EmbeddedCluster nodes =
                new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of("tls.hosts", HOST))) {
            nodes.detectFailuresSlowly();
            NodeApi api = nodes.admin();
            for (String mode : List.of("permissive", "enforcing")) {
                api.put("/tls/mode", Map.of("mode", mode));
                nodes.await(
                        mode,
                        () ->
                                api.get("/tls")
                                        .path("nodes")
                                        .findValuesAsText("mode")
                                        .equals(List.of(mode, mode, mode)));
            }
            try (var _ = balancer(api, HOST);
                    var _ = balancer(api, "127.0.0.3")) {
                set(api, KEY, address(nodes, "n1"));
                awaitPublished(nodes, "n1", address(nodes, "n1"));

                set(api, KEY, address(nodes, "n1").replace(HOST, "127.0.0.3"));
                nodes.await(
                        "the alarm",
                        () -> api.get("/alarms").toString().contains("add the host to tls.hosts"));
                awaitPublished(nodes, "n1", "");
            }
        }
    }

    @Test
    void jmsUsesTheBalancerAndFallsBackToTheNode() throws Exception {
        try (EmbeddedCluster nodes = new EmbeddedCluster(directory, Shape.LISTED, 3, Map.of())) {
            nodes.detectFailuresSlowly();
            NodeApi api = nodes.admin();
            String address = address(nodes, "n1");
            // The balancer marks its clients, which the list of connections then shows.
            api.post("/settings", Map.of("TRUSTED_PROXIES", "127.0.0.1"));
            String file =
                    api.get("/cluster/load-balancer", Map.of("bind", HOST, "proxyProtocol", "true"))
                            .path("haproxy")
                            .asText()
                            .replace("listen group-g1", "listen group-g1" + MARK_CLIENTS);
            try (HaProxy balancer = HaProxy.generated(directory.resolve(HOST), file)) {
                set(api, KEY, address);
                awaitPublished(nodes, "n1", address);
                try (JMSContext jms =
                        new WaystationConnectionFactory("waystation://" + nodes.nameServer())
                                .createContext()) {
                    jms.createProducer().send(jms.createQueue("work"), "first");
                    assertTrue(api.get("/connections").toString().contains("192.0.2.7"));

                    // This keeps the dead address in the routes, as if only the client had lost it.
                    nodes.nameServerOf("n1")
                            .registry()
                            .publish(
                                    new BrokerRoute(
                                            "C",
                                            new GroupName("g1"),
                                            new NodeId("witness"),
                                            "z",
                                            99,
                                            nodes.brokerAddress("n1"),
                                            term(nodes)),
                                    "",
                                    new PublishedAddress(address, ""));
                    balancer.kill();
                    jms.createProducer().send(jms.createQueue("work"), "second");
                    assertFalse(api.get("/connections").toString().contains("192.0.2.7"));
                    assertEquals(address, published(nodes, "n1"));
                }
            }
        }
    }

    @Test
    void theAddressFollowsASiteFailover() throws Exception {
        try (SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startInCluster("a1", "g1");
            nodes.startInCluster("b1", "g1");
            nodes.pair(Map.of());
            String address = address(nodes, "a1");
            try (var _ = balancer(nodes.api("a1"), HOST)) {
                for (String node : List.of("a1", "b1")) {
                    set(nodes.api(node), KEY, address);
                    awaitPublished(nodes, node, address);
                }
                assertEquals(ResponseCode.SUCCESS, send(address));

                nodes.node("a1").kill();
                nodes.await(
                        "the lost link",
                        () -> nodes.api("b1").get("/dr").toString().contains("disconnected"));
                nodes.api("b1").post("/dr/failover", Map.of("to", "b"));
                nodes.await("a send", () -> acceptsSend(address));
                assertEquals(address, published(nodes, "b1"));
            }
        }
    }

    private static Term term(EmbeddedNodes nodes) {
        return nodes.nameServerOf("n1").registry().replicas(new GroupName("g1")).stream()
                .map(BrokerRoute::term)
                .max(Term::compareTo)
                .orElseThrow();
    }

    private static int send(String address) throws Exception {
        try (RawClient client = new RawClient(address, 10_000)) {
            return client.send("T", "body").code();
        }
    }

    /** Until its check has found the new master, HAProxy closes each connection. */
    private static boolean acceptsSend(String address) throws Exception {
        try {
            return send(address) == ResponseCode.SUCCESS;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CallException) {
                return false;
            }
            throw e;
        }
    }

    private HaProxy balancer(NodeApi api, String host) throws IOException {
        return HaProxy.generated(
                directory.resolve(host),
                api.get("/cluster/load-balancer", Map.of("bind", host)).path("haproxy").asText());
    }

    private static String address(EmbeddedNodes nodes, String first) {
        return HOST + ":" + nodes.port(first, EmbeddedNodes.BROKER);
    }

    private static void awaitLevel(EmbeddedNodes nodes, String node) throws Exception {
        NodeTransport transport = nodes.node(node).service(NodeTransport.class).orElseThrow();
        nodes.await("the feature level", () -> !transport.features().isJoining());
    }

    private static void awaitPublished(EmbeddedNodes nodes, String node, String address)
            throws Exception {
        nodes.await("the route", () -> published(nodes, node).equals(address));
    }

    private static String published(EmbeddedNodes nodes, String node) {
        return nodes.nameServerOf(node).registry().publishedAddress(new GroupName("g1")).internal();
    }

    private static JsonNode set(NodeApi api, String key, String value) {
        return api.post(
                "/configuration",
                Map.of(
                        "changes",
                        Map.of(key, value),
                        "seen",
                        api.get("/configuration").path("revision")));
    }
}
