package io.waystation.simulation.gateway;

import static io.waystation.simulation.gateway.EchoClient.TIMEOUT_MS;
import static io.waystation.simulation.gateway.EchoClient.failure;
import static io.waystation.simulation.gateway.EchoClient.message;
import static io.waystation.simulation.gateway.EchoClient.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.access.ClientPort.State;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.management.PluginMonitor;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.wire.net.MemoryBudget;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A protocol's port on one node: TLS, limits, the operator's choice and plugin replacement. */
@Tag("full")
@Tag("clients")
@Isolated("inspects the JVM's threads and heap")
final class PortTest {
    @TempDir private Path directory;
    private final List<WeakReference<EchoProtocol>> plugins = new ArrayList<>();
    private Gateways nodes;

    @BeforeEach
    void start() throws Exception {
        nodes =
                new Gateways(
                        directory,
                        1,
                        EchoProtocol.NAME,
                        () -> {
                            EchoProtocol plugin = new EchoProtocol();
                            plugins.add(new WeakReference<>(plugin));
                            return plugin;
                        },
                        Map.of());
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private SSLSocket tls(Supplier<List<X509Certificate>> trusted) throws IOException {
        SSLSocket socket =
                (SSLSocket)
                        TlsContexts.create(Optional::empty, trusted)
                                .getSocketFactory()
                                .createSocket(InetAddress.getLoopbackAddress(), nodes.port(0));
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private List<X509Certificate> selfSigned() {
        try {
            Path file = nodes.node(0).data().resolve("protocol-tls.pem");
            return Files.exists(file) ? Pem.certificates(Files.readString(file)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void acceptsTlsAndPlaintextUntilTlsIsEnforced() throws Exception {
        SSLSocket first = tls(this::selfSigned);
        try (EchoClient secure = new EchoClient(first);
                EchoClient plain = new EchoClient(nodes.port(0))) {
            assertEquals("h2", first.getApplicationProtocol());
            secure.send(message("T", "m1"));
            plain.send(message("T", "m2"));

            nodes.tls(0).admin().createAuthority();
            nodes.tls(0).admin().setMode(TlsPolicy.PERMISSIVE);
            nodes.tls(0).admin().setMode(TlsPolicy.ENFORCING);
            assertEquals(-1, plain.read());
            secure.send(message("T", "m3"));
        }
        try (Socket refused = new Socket(InetAddress.getLoopbackAddress(), nodes.port(0))) {
            refused.getOutputStream().write('a');
            assertEquals(-1, refused.getInputStream().read());
        }
        try (EchoClient secure =
                new EchoClient(tls(() -> nodes.tls(0).identity().orElseThrow().chain()))) {
            secure.send(message("T", "m4"));
        }
    }

    @Test
    void operatorClosesThePortAndAnOccupiedPortIsRetried() throws Exception {
        nodes.administrator().post("/settings", Map.of("PROTOCOLS", "none"));
        nodes.awaitState(0, State.DISABLED);
        nodes.node(0).stop();
        try (ServerSocket occupant =
                new ServerSocket(nodes.port(0), 1, InetAddress.getLoopbackAddress())) {
            nodes.start(0);
            nodes.awaitState(0, State.DISABLED);
            nodes.node(0)
                    .api()
                    .asAdministrator()
                    .post("/settings", Map.of("PROTOCOLS", "grpc, echo"));
            nodes.await("the alarm", () -> alarms().contains(":" + occupant.getLocalPort()));
            nodes.awaitState(0, State.FAILED);
        }
        nodes.awaitState(0, State.LISTENING);
        assertEquals("", alarms());
        new EchoClient(nodes.port(0)).close();
    }

    @Test
    void nodeWhosePortIsOccupiedStartsAndServesOtherClients() throws Exception {
        nodes.node(0).stop();
        try (ServerSocket _ =
                new ServerSocket(nodes.port(0), 1, InetAddress.getLoopbackAddress())) {
            nodes.start(0);
            nodes.await(
                    "the alarm",
                    () -> nodes.node(0).api().get("/alarms").toString().contains("PROTOCOL_PORT"));
            nodes.createTopic("T", 1);
            try (Waystation remoting = Waystation.connect(ClientOptions.of(nodes.nameServer()))) {
                remoting.producer(ProducerOptions.group("P")).send(Message.of("T", "a"));
                assertEquals(1, remoting.admin().topicCount("T").messages());
            }
        }
    }

    @Test
    void upgradedInstallationListensOnlyOnceTheOperatorEnablesIt() throws Exception {
        NodeApi _ = nodes.administrator();
        nodes.node(0).stop();
        // The data of the second release is at level 2.
        Path features = nodes.node(0).data().resolve("cluster.properties");
        Files.writeString(
                features,
                Files.readString(features).replaceAll("featureLevel=\\d+", "featureLevel=2"));
        nodes.start(0);

        nodes.awaitState(0, State.DISABLED);
        nodes.node(0).stop();
        nodes.start(0);
        NodeApi restarted = nodes.node(0).api().asAdministrator();
        nodes.await(
                "the setting",
                () -> restarted.get("/settings").path("PROTOCOLS").asText().equals("none"));
        assertThrows(ConnectException.class, () -> new EchoClient(nodes.port(0)));

        restarted.post("/settings", Map.of("PROTOCOLS", "all"));
        nodes.awaitState(0, State.LISTENING);
        new EchoClient(nodes.port(0)).close();
    }

    @Test
    void isolatedSiteSendsItsClientsAway() throws Exception {
        try (EchoClient client = new EchoClient(nodes.port(0))) {
            nodes.routes().setIsolated(true);
            assertEquals(EchoProtocol.GO_AWAY, client.read());
            nodes.awaitState(0, State.ISOLATED);
            assertEquals(-1, client.read());
        }
        assertThrows(ConnectException.class, () -> new EchoClient(nodes.port(0)));
        nodes.routes().setIsolated(false);
        nodes.awaitState(0, State.LISTENING);
        new EchoClient(nodes.port(0)).close();
    }

    private String alarms() throws Exception {
        return nodes.node(0).services(NodeAlarmSource.class).stream()
                .flatMap(source -> source.alarms().stream())
                .filter(alarm -> alarm.kind().equals("PROTOCOL_PORT"))
                .map(ReplicaAlarm::message)
                .collect(Collectors.joining());
    }

    @Test
    void replacementDrainsQueuesNewClientsAndReleasesTheOldPlugin() throws Exception {
        assertEquals(List.of(), threads(), "a port without clients needs no thread");
        TopicDelivery delivery = receiveAndBeDrained();
        assertEquals(List.of(), threads());
        Socket queued = new Socket(InetAddress.getLoopbackAddress(), nodes.port(0));
        nodes.install(0);
        try (EchoClient client = new EchoClient(queued)) {
            client.acknowledge("G", delivery);
        }
        nodes.await(
                "the old plugin's collection",
                () -> {
                    System.gc();
                    return plugins.getFirst().refersTo(null);
                });
    }

    private TopicDelivery receiveAndBeDrained() throws Exception {
        try (EchoClient client = new EchoClient(nodes.port(0))) {
            client.send(message("T", "m1"));
            TopicDelivery delivery = client.receive("G", "T", ReceiveRequest.RENEWED);
            CompletableFuture<List<TopicDelivery>> waiting =
                    client.start(session ->
                            session.consumer("G").receive(request("T", "*", 60_000, 60_000, "")));
            nodes.uninstall(0);
            assertEquals(List.of(), waiting.getNow(List.of(delivery)));
            assertEquals(EchoProtocol.GO_AWAY, client.read());
            assertEquals(-1, client.read());
            nodes.await("the end of the threads", () -> threads().isEmpty());
            return delivery;
        }
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("protocol-echo"))
                .toList();
    }

    @Test
    void clientWithUnreadResponsesGetsNoFurtherMessages() throws Exception {
        try (EchoClient slow = new EchoClient(nodes.port(0));
                EchoClient other = new EchoClient(nodes.port(0))) {
            other.send(message("T", "m1"));
            slow.run(_ -> slow.connection().addResponseBytes(4 << 20));
            slow.receive("G", "T", 60_000);
            CompletableFuture<List<TopicDelivery>> next =
                    slow.start(session ->
                            session.consumer("G")
                                    .receive(request("T", "*", 60_000, TIMEOUT_MS, "")));
            for (int i = 0; i < 20; i++) {
                other.send(message("T", "later" + i));
            }
            assertFalse(next.isDone());
            slow.run(_ -> slow.connection().addResponseBytes(-(4 << 20)));
            assertEquals(
                    "later0",
                    next.join().stream()
                            .map(each -> each.message().id())
                            .sorted()
                            .findFirst()
                            .orElseThrow());
        }
    }

    @Test
    void clientThatHoldsTooMuchMemoryAffectsOnlyItself() throws Exception {
        try (EchoClient greedy = new EchoClient(nodes.port(0));
                EchoClient other = new EchoClient(nodes.port(0))) {
            greedy.run(_ -> {
                assertFalse(greedy.connection().reserveRequestBytes((64 << 20) + 1));
                assertTrue(greedy.connection().reserveRequestBytes(64 << 20));
            });
            assertEquals(Reason.BUSY, failure(() -> greedy.send(message("T", "m1"))));
            other.send(message("T", "m2"));
            assertTrue(MemoryBudget.ofProcess().usedBytes() >= 64 << 20);
            greedy.run(_ -> greedy.connection().addResponseBytes(65 << 20));
            assertEquals(-1, greedy.read());
            nodes.await("the release", () -> MemoryBudget.ofProcess().usedBytes() < 1 << 20);
            other.send(message("T", "m3"));
        }
        nodes.await("the metrics", () -> nodes.node(0).service(PluginMonitor.class).isPresent());
        List<PluginMetric> metrics =
                nodes.node(0).service(PluginMonitor.class).orElseThrow().metrics();
        assertEquals(
                List.of(1.0),
                metrics.stream()
                        .filter(each -> "busy".equals(each.labels().get("reason")))
                        .map(PluginMetric::value)
                        .toList());
    }
}
