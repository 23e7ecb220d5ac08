package io.waystation.simulation.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.grpc.GrpcProtocol;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.OpenConnections;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.security.connection.ConnectedClient;
import io.waystation.management.security.connection.ConnectionOrder;
import io.waystation.management.security.connection.Connections;
import io.waystation.management.service.Management;
import io.waystation.simulation.embedded.ApiPort;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.spi.GroupName;
import io.waystation.wire.Credentials;
import io.waystation.wire.RequestCode;
import io.waystation.wire.net.Addresses;

import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.jms.JMSContext;

/** Lists and closes the connections of all three protocols, on three whole nodes. */
@Tag("full")
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConnectionListTest {
    private static Gateways nodes;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        nodes =
                new Gateways(
                        directory,
                        3,
                        "grpc",
                        GrpcProtocol::new,
                        Map.of("zone.networks", "office@127.0.0.0/8"));
        nodes.awaitInSync();
        nodes.addUser(GrpcNode.USER, GrpcNode.SECRET, Map.of("*", "PUB|SUB"), Map.of("*", "SUB"));
        nodes.createTopic("orders", 1);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static NodeApi api() {
        return nodes.node(0).api();
    }

    private static List<JsonNode> list(String filter) {
        return api().get("/connections", Map.of("filter", filter))
                .path("connections")
                .valueStream()
                .toList();
    }

    private static JsonNode awaitOne(String filter) throws Exception {
        List<JsonNode> found = new ArrayList<>();
        nodes.await(filter, () -> found.addAll(list(filter)));
        assertEquals(1, found.size(), found::toString);
        return found.getFirst();
    }

    private static String fields(JsonNode row, String... names) {
        return Stream.of(names)
                .map(name -> row.path(name).asText())
                .collect(Collectors.joining("|"));
    }

    private static void disconnect(JsonNode row) throws Exception {
        api().delete("/connections/" + row.path("node").asText() + "/" + row.path("id").asText());
        nodes.await("the disconnect", () -> list(row.path("id").asText()).isEmpty());
    }

    private static ClientOptions client(String id, String secret) {
        return ClientOptions.of(nodes.nameServer())
                .clientId(id)
                .credentials(new Credentials(GrpcNode.USER, secret));
    }

    @Test
    void describesAndDisconnectsARemotingClient() throws Exception {
        try (Waystation client =
                        Waystation.connect(client("till-1", GrpcNode.SECRET).zone("East"));
                Waystation impostor = Waystation.connect(client("till-2", "not-the-secret"))) {
            Producer producer = client.producer(ProducerOptions.group("tills"));
            producer.send(Message.of("orders", "first"));
            impostor.producer(ProducerOptions.group("tills")).send(Message.of("orders", "first"));

            JsonNode row = awaitOne("TILL-1");
            assertEquals(
                    "remoting|shop|east|false|g1|" + nodes.node(nodes.master()).id(),
                    fields(row, "protocol", "user", "zone", "tls", "brokerGroup", "node"));
            assertEquals("[\"tills\"]", row.path("groups").toString());
            assertTrue(row.path("version").asText().startsWith("Waystation"), row::toString);
            assertEquals("|office", fields(awaitOne("till-2"), "user", "zone"));

            disconnect(row);
            producer.send(Message.of("orders", "second"));
            assertNotEquals(row.path("id"), awaitOne("till-1").path("id"));
            assertEquals(
                    "protocol=remoting address="
                            + row.path("address").asText()
                            + " user=shop clientId=till-1",
                    nodes.administrator()
                            .get("/audit", Map.of("words", row.path("id").asText()))
                            .path(0)
                            .path("before")
                            .asText());
            String again =
                    String.valueOf(
                            assertThrows(NodeApi.Refused.class, () -> disconnect(row))
                                    .getMessage());
            assertTrue(again.contains("it may have closed"), again);
        }
    }

    @Test
    void countsTheBytesThatTheSocketCarries() throws Exception {
        String master =
                nodes.routes().replicas(new GroupName(Gateways.GROUP)).stream()
                        .filter(route -> route.brokerId() == 0)
                        .findAny()
                        .orElseThrow()
                        .address();
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            InetAddress.getLoopbackAddress(), Addresses.parse(master).getPort()));
            socket.setSoTimeout(60_000);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            long sent = 0;
            long received = 0;
            // The I/O thread answers the first of these requests, and a reader thread the second.
            List<Integer> codes =
                    List.of(RequestCode.GET_BROKER_CONFIG, RequestCode.GET_BROKER_RUNTIME_INFO);
            for (int code : codes) {
                byte[] header =
                        "{\"code\":%d,\"language\":\"JAVA\",\"version\":409}"
                                .formatted(code)
                                .getBytes(StandardCharsets.UTF_8);
                socket.getOutputStream()
                        .write(
                                ByteBuffer.allocate(8 + header.length)
                                        .putInt(4 + header.length)
                                        .putInt(header.length)
                                        .put(header)
                                        .array());
                sent += 8 + header.length;
                received += 4 + in.readNBytes(in.readInt()).length;
            }

            String address = "127.0.0.1:" + socket.getLocalPort();
            List<OpenConnections> sources =
                    nodes.node(nodes.master()).services(OpenConnections.class);
            List<Long> expected = List.of(sent, received);
            // The period cancels out of the quotient of two rates.
            nodes.await(
                    "the bytes " + expected,
                    () ->
                            sources.stream()
                                    .flatMap(source -> source.list().stream())
                                    .filter(open -> open.address().equals(address))
                                    .map(open ->
                                            List.of(
                                                    Math.round(
                                                            codes.size()
                                                                    * open.bytesInPerSecond()
                                                                    / open.requestsPerSecond()),
                                                    Math.round(
                                                            codes.size()
                                                                    * open.bytesOutPerSecond()
                                                                    / open.requestsPerSecond())))
                                    .anyMatch(expected::equals));

            JsonNode row = awaitOne(address);
            assertEquals("JAVA 4.9.8", row.path("version").asText());
            disconnect(row);
            assertEquals(-1, in.read());
        }
    }

    @Test
    void listsAGrpcClientOnceAtTheNodeThatItUses() throws Exception {
        int slave = (nodes.master() + 1) % 3;
        try (JavaClients clients =
                new JavaClients("127.0.0.1:" + nodes.port(slave), true, GrpcNode.SECRET)) {
            SimpleConsumer consumer = clients.simple("packers", "orders", FilterExpression.SUB_ALL);
            consumer.receive(1, Duration.ofMinutes(1));

            JsonNode row = awaitOne("packers");
            assertEquals(
                    "grpc|shop|office|true|" + nodes.node(slave).id(),
                    fields(row, "protocol", "user", "zone", "tls", "node"));
            assertTrue(row.path("version").asText().matches("JAVA 5\\.\\d+\\.\\d+"), row::toString);
            for (String rate :
                    List.of("requestsPerSecond", "bytesInPerSecond", "bytesOutPerSecond")) {
                assertTrue(row.path(rate).asDouble() > 0, row::toString);
            }
            disconnect(row);
            assertNotEquals(
                    row.path("id"), awaitOne("grpc " + row.path("clientId").asText()).path("id"));
        }
    }

    @Test
    void aJmsClientContinuesAfterADisconnect() throws Exception {
        try (JMSContext jms =
                new WaystationConnectionFactory("waystation://" + nodes.nameServer())
                        .createContext(GrpcNode.USER, GrpcNode.SECRET)) {
            jms.setClientID("ledger");
            jms.createProducer().send(jms.createQueue("entries"), "first");
            JsonNode row = awaitOne("ledger");
            assertEquals("jms|shop|office", fields(row, "protocol", "user", "zone"));

            disconnect(row);
            assertEquals(
                    "first",
                    jms.createConsumer(jms.createQueue("entries"))
                            .receiveBody(String.class, 60_000));
            assertNotEquals(row.path("id"), awaitOne("jms ledger").path("id"));
        }
    }

    @Test
    void pagesThroughAllNodes() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 7; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), nodes.port(i % 3)));
                // The first byte ends the handshake's time limit.
                sockets.getLast().getOutputStream().write('P');
            }
            nodes.await("the sockets", () -> list("grpc plaintext").size() == sockets.size());
            List<String> paged = new ArrayList<>();
            for (int offset = 0; offset < 9; offset += 3) {
                JsonNode page =
                        api().get(
                                        "/connections",
                                        Map.of(
                                                "filter",
                                                "grpc plaintext",
                                                "order",
                                                "newest",
                                                "offset",
                                                "" + offset,
                                                "limit",
                                                "3"));
                assertEquals(7, page.path("total").asInt());
                paged.addAll(page.findValuesAsText("address"));
            }
            assertEquals(
                    sockets.stream()
                            .map(socket -> "127.0.0.1:" + socket.getLocalPort())
                            .sorted()
                            .toList(),
                    paged.stream().sorted().toList());
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        for (Map<String, String> bad :
                List.of(
                        Map.of("offset", "4901"),
                        Map.of("offset", "-1"),
                        Map.of("limit", "0"),
                        Map.of("filter", "x".repeat(256)))) {
            assertThrows(NodeApi.Refused.class, () -> api().get("/connections", bad));
        }
    }

    @Test
    void theNodesOwnConnectionsComeLastInEveryOrder() throws Exception {
        try (JMSContext jms =
                new WaystationConnectionFactory("waystation://" + nodes.nameServer())
                        .createContext(GrpcNode.USER, GrpcNode.SECRET)) {
            jms.setClientID("newest");
            jms.createProducer().send(jms.createQueue("newest"), "last");
            awaitOne("newest");
            for (ConnectionOrder order : ConnectionOrder.values()) {
                List<Boolean> areOwn =
                        api()
                                .get("/connections", Map.of("order", order.name()))
                                .path("connections")
                                .findValuesAsText("user")
                                .stream()
                                .map(ClientAccess.NODE_USER::equals)
                                .toList();
                assertEquals(List.of(false, true), areOwn.stream().distinct().toList());
                assertEquals(areOwn.stream().sorted().toList(), areOwn, order::name);
            }
        }
    }

    @Test
    void aViewerMayListButNotDisconnect() {
        Connections connections =
                nodes.node(0)
                        .service(Management.class)
                        .orElseThrow()
                        .delegate("vic", Role.VIEWER, "127.0.0.1")
                        .feature(Connections.class);
        ConnectedClient first =
                connections.list("", ConnectionOrder.OLDEST, 0, 1).connections().getFirst();
        assertEquals(
                ManagementException.Reason.NOT_ALLOWED,
                assertThrows(
                                ManagementException.class,
                                () -> connections.disconnect(first.node(), first.id()))
                        .reason());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void namesANodeThatDoesNotRespond() throws Exception {
        String lost = nodes.node(2).id().value();
        nodes.kill(2);
        assertEquals(
                List.of(lost),
                api().get("/connections").path("unknownNodes").findValuesAsText("node"));
        try (ApiPort _ = new ApiPort(nodes.node(0))) {
            String printed =
                    nodes.node(0)
                            .execute(
                                    "connection",
                                    "list",
                                    "--order",
                                    "bytes-in",
                                    "--filter",
                                    "remoting g1");
            assertTrue(
                    printed.contains("the connections of node " + lost + " are unknown"), printed);
            assertThrows(
                    NodeApi.Refused.class,
                    () -> nodes.node(0).execute("connection", "disconnect", lost, "1f"));
        }
    }
}
