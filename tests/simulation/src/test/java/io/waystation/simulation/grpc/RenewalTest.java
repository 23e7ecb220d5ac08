package io.waystation.simulation.grpc;

import static io.waystation.simulation.grpc.RawClient.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.util.concurrent.Uninterruptibles;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.grpc.GrpcProtocol;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.system.server.NginxProcess;

import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Tests push consumers that work on FIFO messages for longer than their connections last. */
@Tag("full")
@Tag("grpc")
final class RenewalTest {
    private static final List<String> BODIES =
            IntStream.range(0, 40).mapToObj(Integer::toString).toList();

    @TempDir private Path directory;
    private final Map<String, List<String>> calls = new TreeMap<>();

    @Test
    void orderSurvivesAResetAndAProxyThatConnectsForEachCall() throws Exception {
        NginxProcess.assumeInstalled();
        int port = FreePorts.allocate(1);
        try (Gateways node = GrpcNode.start(directory, true);
                TcpRelay balancer = new TcpRelay(node.port(0));
                var _ =
                        new NginxProcess(
                                directory,
                                "server { listen 127.0.0.1:%d http2; location / { grpc_pass 127.0.0.1:%d; } }"
                                        .formatted(port, node.port(0)));
                JavaClients balanced =
                        new JavaClients("127.0.0.1:" + balancer.port(), true, GrpcNode.SECRET);
                JavaClients proxied =
                        new JavaClients("127.0.0.1:" + port, false, GrpcNode.SECRET)) {
            send(node, balanced);
            consume(node, proxied, "nginx");
            consume(node, balanced, "reset");
            balancer.reset();
            assertEachOnceInOrder(node);
        }
    }

    @Test
    void orderSurvivesTheLossOfTheNodeThatIsAlsoMaster() throws Exception {
        try (Gateways nodes = new Gateways(directory, 3, "grpc", GrpcProtocol::new, Map.of())) {
            nodes.awaitInSync();
            int master = nodes.master();
            int other = (master + 1) % 3;
            // The client chooses any of its addresses that works.
            nodes.uninstall(other);
            nodes.await("the closed port", () -> !isListening(nodes.port(other)));
            try (JavaClients clients =
                    new JavaClients(
                            "127.0.0.1:" + nodes.port(master) + ";127.0.0.1:" + nodes.port(other),
                            false,
                            "")) {
                send(nodes, clients);
                consume(nodes, clients, "moved");
                nodes.install(other);
                nodes.kill(master);
                assertEachOnceInOrder(nodes);
            }
        }
    }

    private static boolean isListening(int port) throws IOException {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (ConnectException refused) {
            return false;
        }
    }

    private static void send(Gateways nodes, JavaClients clients) throws Exception {
        nodes.createTopic("T", 1);
        var producer = clients.producer("T");
        for (String body : BODIES) {
            producer.send(JavaClients.message("T", body).setMessageGroup("order").build());
        }
    }

    /** Starts two consumers that need 48 s for their first batch; one spends it on one message. */
    private void consume(Gateways nodes, JavaClients clients, String name) throws Exception {
        start(nodes, clients, name + "-slow", call -> call == 1 ? 48 : 0);
        start(nodes, clients, name + "-steady", call -> call <= 24 ? 2 : 0);
        nodes.await("the first messages", () -> calls.get(name + "-steady").size() >= 4);
    }

    private void start(
            Gateways nodes, JavaClients clients, String group, IntUnaryOperator workSeconds)
            throws Exception {
        List<String> bodies = new CopyOnWriteArrayList<>();
        calls.put(group, bodies);
        nodes.createGroup(group, 16, true);
        clients.push(
                group,
                "T",
                FilterExpression.SUB_ALL,
                message -> {
                    bodies.add(JavaClients.body(message));
                    Uninterruptibles.sleepUninterruptibly(
                            Duration.ofSeconds(workSeconds.applyAsInt(bodies.size())));
                    return ConsumeResult.SUCCESS;
                });
    }

    private void assertEachOnceInOrder(Gateways nodes) throws Exception {
        nodes.await(
                "the last messages",
                () ->
                        calls.values().stream()
                                .allMatch(bodies -> bodies.contains(BODIES.getLast())));
        calls.values().removeIf(BODIES::equals);
        assertEquals(Map.of(), calls);
    }
}
