package io.waystation.management.core.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.NodeId;
import io.waystation.transport.TcpTransport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.locks.LockSupport;

/** Tests calls between two nodes over a real connection. */
@Timeout(60)
final class NodeCallsTest {
    record Text(String value) {}

    private static final NodeCall<Text, Text> CALL = new NodeCall<>("test", Text.class, Text.class);

    private final TcpTransport second = transport("n2", 1);
    private final TcpTransport first = transport("n1", second.port());
    private final NodeCalls server = new NodeCalls(second, true, () -> {});
    private final NodeCalls client = new NodeCalls(first, false, () -> {});
    private final CompletableFuture<Text> release = new CompletableFuture<>();

    private static TcpTransport transport(String name, int secondPort) {
        return TcpTransport.start(
                new NodeId(name),
                new String[] {"n1@127.0.0.1:1", "n2@127.0.0.1:" + secondPort},
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                "known to both");
    }

    @BeforeEach
    void connect() {
        while (!client.isReachable("n2") || !server.isReachable("n1")) {
            assertFalse(Thread.interrupted());
            LockSupport.parkNanos(1_000_000);
        }
    }

    @AfterEach
    void close() {
        release.complete(new Text(""));
        first.close();
        second.close();
    }

    @Test
    void callsAnotherNodeAndItself() {
        server.serve(CALL, text -> new Text(text.value() + "界"));
        assertEquals(new Text("世界"), client.call("n2", CALL, new Text("世")));
        assertEquals(new Text("界"), server.call("n2", CALL, new Text("")));
    }

    @Test
    void reportsTheOutcomeOfEveryNodeInTheGivenOrder() {
        server.serve(CALL, _ -> new Text("second"));
        client.serve(
                CALL,
                _ -> {
                    throw Reason.INVALID.because("ODD", "Refused");
                });
        NodeOutcomes<Text> outcomes = client.callAll(List.of("n9", "n2", "n1"), CALL, new Text(""));
        assertEquals(
                List.of("n9 NOT_FOUND", "n2 second", "n1 INVALID"),
                outcomes.map(
                        (node, response) -> node + " " + response.value(),
                        (node, cause) -> node + " " + cause.reason()));
        assertEquals(Map.of("n2", new Text("second")), outcomes.responses());
        assertEquals(List.of("n9", "n1"), List.copyOf(outcomes.failures().keySet()));
    }

    @Test
    void aNodeThatIsBusyOnceKeepsItsLastResponse() {
        LastResponses<Text, Text> responses = new LastResponses<>(client, CALL);
        server.serve(CALL, _ -> new Text("an alarm"));
        assertEquals(Map.of("n2", new Text("an alarm")), responses.poll(new Text("")));

        server.serve(
                CALL,
                _ -> {
                    throw Reason.FAILED.because("BUSY", "The node is busy");
                });
        assertEquals(Map.of("n2", new Text("an alarm")), responses.poll(new Text("")));

        second.close();
        while (client.isReachable("n2")) {
            assertFalse(Thread.interrupted());
            LockSupport.parkNanos(1_000_000);
        }
        assertEquals(Map.of(), responses.poll(new Text("")));
    }

    @Test
    void callsAllNodesAtOnce() {
        Phaser bothCalled = new Phaser(2);
        for (NodeCalls node : List.of(client, server)) {
            node.serve(CALL, _ -> new Text("phase " + bothCalled.arriveAndAwaitAdvance()));
        }
        assertEquals(
                Map.of("n1", new Text("phase 1"), "n2", new Text("phase 1")),
                client.callAll(CALL, new Text("")).responses());
    }

    @Test
    void aNodeThatDoesNotRespondIsUnknown() {
        NodeCall<Text, Text> brief =
                new NodeCall<>("test", Text.class, Text.class, Duration.ofMillis(50));
        client.serve(brief, text -> text);
        server.serve(brief, _ -> release.join());
        NodeOutcomes<Text> outcomes = client.callAll(brief, new Text("x"));
        assertEquals(Map.of("n1", new Text("x")), outcomes.responses());
        assertEquals(
                "The request to node n2 timed out; it may have been applied",
                outcomes.failures().get("n2").getMessage());
    }

    @Test
    void withoutASecretServesOnlyReadOnlyCallsToOtherNodes() {
        List<Text> served = new CopyOnWriteArrayList<>();
        Text text = new Text("x");
        client.serve(
                CALL,
                request -> {
                    served.add(request);
                    return request;
                });
        // Marking the call as read-only at the caller has no effect; only the serving node's
        // declaration counts.
        ManagementException e =
                assertThrows(
                        ManagementException.class, () -> server.call("n1", CALL.readOnly(), text));
        assertTrue(e.getMessage().contains("Set cluster.secret"), e.getMessage());
        assertEquals(List.of(), served);
        assertEquals(text, client.call("n1", CALL, text));

        client.serve(CALL.readOnly(), request -> request);
        assertEquals(text, server.call("n1", CALL, text));
    }

    @Test
    void anErrorKeepsItsCodeArgumentsAndField() {
        ManagementException thrown = Reason.INVALID.because("ODD", "{0} is odd", 7).at("size");
        server.serve(
                CALL,
                _ -> {
                    throw thrown;
                });
        ManagementException received =
                assertThrows(
                        ManagementException.class, () -> client.call("n2", CALL, new Text("")));
        assertEquals("7 is odd", received.getMessage());
        assertEquals(thrown.text().codes(), received.text().codes());
    }

    @Test
    void reportsErrors() {
        assertFails(Reason.NOT_FOUND, "no node n9", "n9", CALL);
        assertFails(Reason.FAILED, "does not support test", "n2", CALL);
        server.serve(
                CALL,
                _ -> {
                    throw new ManagementException(Reason.CONFLICT, "taken");
                });
        assertFails(Reason.CONFLICT, "taken", "n2", CALL);
        server.serve(CALL, _ -> new Text("x".repeat(16 << 20)));
        assertFails(Reason.INVALID, "15 MiB", "n2", CALL);
        server.serve(CALL, _ -> release.join());
        assertFails(
                Reason.FAILED,
                "timed out",
                "n2",
                new NodeCall<>("test", Text.class, Text.class, Duration.ofMillis(20)));
    }

    @Test
    void limitsConcurrentRequestsAndFailsThemOnDisconnect() throws Exception {
        CountDownLatch running = new CountDownLatch(NodeCalls.CONCURRENT_REQUESTS_MAX);
        server.serve(
                CALL,
                _ -> {
                    running.countDown();
                    return release.join();
                });
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> calls = new ArrayList<>();
            for (int i = 0; i < NodeCalls.CONCURRENT_REQUESTS_MAX; i++) {
                calls.add(
                        threads.submit(() ->
                                assertFails(Reason.FAILED, "lost its connection", "n2", CALL)));
            }
            running.await();
            assertFails(Reason.FAILED, "busy", "n2", CALL);
            server.close();
            for (Future<?> call : calls) {
                call.get();
            }
        }
    }

    private void assertFails(Reason reason, String text, String node, NodeCall<Text, Text> call) {
        ManagementException e =
                assertThrows(
                        ManagementException.class, () -> client.call(node, call, new Text("")));
        assertEquals(reason, e.reason());
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }
}
