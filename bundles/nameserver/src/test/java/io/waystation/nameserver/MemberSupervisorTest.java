package io.waystation.nameserver;

import static io.waystation.nameserver.RouteExchangeTest.await;
import static io.waystation.nameserver.RouteExchangeTest.freePort;
import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.B;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestRouter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Name servers keep running, and find each other, after their Hazelcast members have failed. */
@Tag("full")
@Tag("cluster")
@Timeout(240)
// Listing the members of a JVM fails while one of them is being refused.
@Execution(ExecutionMode.SAME_THREAD)
final class MemberSupervisorTest {
    private final int first = freePort();
    private final int second = freePort();
    private final List<String> members = List.of("127.0.0.1:" + first, "127.0.0.1:" + second);
    private final IoThreads threads = new IoThreads("test", 1);
    private final List<RouteExchange> started = new ArrayList<>();
    private final RemotingServer broker;

    MemberSupervisorTest() throws IOException {
        broker =
                RemotingServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        threads,
                        new RequestRouter(),
                        new RemotingOptions());
    }

    @AfterEach
    void stop() {
        started.forEach(RouteExchange::terminate);
        broker.close();
        threads.close();
    }

    @Test
    void triesAgainAfterMergingClusterRefusesIt() {
        // This one misses no member, so it stays frozen for as long as the test needs.
        RouteExchange running = start(first, () -> members.subList(0, 1));
        Cluster merging = memberAt(first).getCluster();
        merging.changeClusterState(ClusterState.FROZEN);

        RouteExchange refused = start(second, () -> members);

        merging.changeClusterState(ClusterState.ACTIVE);
        assertExchangeRoutes(running, refused);
    }

    @Test
    void replacesMemberThatAnAbandonedMergeLeftFrozen() {
        RouteExchange frozen = start(first, () -> members);
        memberAt(first).getCluster().changeClusterState(ClusterState.FROZEN);

        assertExchangeRoutes(frozen, start(second, () -> members));
    }

    @Test
    void replacesMemberThatStoppedAfterFailedMerge() {
        RouteExchange one = start(first, () -> members);
        RouteExchange other = start(second, () -> members);
        await(() -> one.reachableMembers() == 2);

        memberAt(second).getLifecycleService().terminate();

        assertExchangeRoutes(one, other);
    }

    @Test
    void startsAndServesItsOwnRoutesWhileTheJoinHangs() {
        RouteExchange running = start(first, () -> members);
        CompletableFuture<List<String>> late = new CompletableFuture<>();

        RouteExchange joining = start(second, late.orTimeout(2, TimeUnit.MINUTES)::join);

        publish(joining, B);
        assertTrue(joining.queues("T").containsKey(B));
        assertTrue(late.complete(members));
        assertExchangeRoutes(running, joining);
    }

    @Test
    void portInUseFailsTheStart() throws IOException {
        try (var _ = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
            Exception refusal =
                    assertThrows(RuntimeException.class, () -> start(first, () -> members));
            assertTrue(String.valueOf(refusal.getMessage()).startsWith("Cannot bind"));
        }
    }

    /** Runs in another JVM, because a JVM selects its source of host names only once. */
    @Test
    void membersThatStartedWithEachOthersRecordsMerge(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                                "-Dsun.net.inetaddr.ttl=0",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SwappedRecords.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            int exitCode = process.waitFor();
            assertEquals(0, exitCode, Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    static final class SwappedRecords {
        private SwappedRecords() {}

        public static void main(String[] arguments) throws IOException {
            Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
            Files.writeString(hosts, "127.0.0.3 n1\n127.0.0.2 n2\n");
            MemberSupervisorTest test = new MemberSupervisorTest();
            int port = test.first;
            List<String> names = List.of("n1:" + port, "n2:" + port);
            try {
                RouteExchange one = test.start("n1", "127.0.0.2", names.get(0), port, () -> names);
                RouteExchange two = test.start("n2", "127.0.0.3", names.get(1), port, () -> names);
                assertEquals(1, one.reachableMembers());

                Files.writeString(hosts, "127.0.0.2 n1\n127.0.0.3 n2\n");

                test.assertExchangeRoutes(one, two);
            } finally {
                test.stop();
            }
        }
    }

    private RouteExchange start(int port, Supplier<List<String>> all) {
        return start("n" + port, "127.0.0.1", "127.0.0.1:" + port, port, all);
    }

    private RouteExchange start(
            String node, String bind, String address, int port, Supplier<List<String>> all) {
        RouteTable table = new RouteTable();
        RemotingClient client =
                new RemotingClient(threads, new RequestRouter(), new RemotingOptions());
        SecretHandshake secret = new SecretHandshake(() -> List.of("the secret of this test"));
        started.add(
                new RouteExchange(
                        table,
                        new MemberOptions(
                                new NodeId(node), "test", bind, address, port, all, secret),
                        new BrokerFailureDetector(table, client, System::nanoTime)));
        return started.getLast();
    }

    private static HazelcastInstance memberAt(int port) {
        return Hazelcast.getAllHazelcastInstances().stream()
                .filter(member -> member.getName().startsWith("n" + port + "-"))
                .findFirst()
                .orElseThrow();
    }

    private void assertExchangeRoutes(RouteExchange one, RouteExchange other) {
        publish(one, A);
        publish(other, B);
        await(() -> one.queues("T").containsKey(B) && other.queues("T").containsKey(A));
    }

    private void publish(RouteExchange exchange, GroupName group) {
        String address = "127.0.0.1:" + broker.address().getPort();
        exchange.publish(new BrokerRoute("C", group, new NodeId("n"), "z", 0, address, term(1)));
        exchange.publishTopics(group, term(1), List.of(topic("T", 1)));
    }
}
