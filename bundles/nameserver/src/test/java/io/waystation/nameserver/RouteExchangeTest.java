package io.waystation.nameserver;

import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.B;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestRouter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Tests the exchange of routes between real Hazelcast members in one process. Each broker is a stub
 * server that responds to probes.
 */
class RouteExchangeTest {
    private static final String SECRET = "the secret of the test cluster";
    private static final long TIMEOUT_NS = 180_000_000_000L;
    private static final int FIRST_PORT = 16_000;
    private static final int PORTS = 2_000;

    /** A shared counter, so that concurrent tests never get the same port. */
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private final IoThreads threads = new IoThreads("test", 1);
    private final List<Server> servers = new ArrayList<>();
    private final List<String> members = new ArrayList<>();

    /** A name server without a client port, together with the broker of its node. */
    private final class Server implements AutoCloseable {
        final NodeId node;
        final RouteTable table = new RouteTable();
        final RouteExchange exchange;
        final RemotingServer broker;

        Server(String name, int port, String secret) throws IOException {
            node = new NodeId(name);
            broker = broker(0);
            RemotingClient client =
                    new RemotingClient(threads, new RequestRouter(), new RemotingOptions());
            exchange =
                    new RouteExchange(
                            table,
                            new MemberOptions(
                                    node,
                                    "test",
                                    "127.0.0.1",
                                    "127.0.0.1:" + port,
                                    port,
                                    () -> members,
                                    new SecretHandshake(() -> List.of(secret))),
                            new BrokerFailureDetector(table, client, System::nanoTime));
        }

        void publish(GroupName group, Term term) {
            exchange.publish(new BrokerRoute("C", group, node, "z", 0, address(broker), term));
        }

        /** Publishes this node as the group's master, with all of the group's topics. */
        void publish(GroupName group, Term term, TopicRoute... topics) {
            publish(group, term);
            exchange.publishTopics(group, term, List.of(topics));
        }

        /** Returns the group's addresses in this name server's table, by broker id. */
        Map<Long, String> addresses(GroupName group) {
            GroupRoute known = table.groups().get(group);
            return known == null ? Map.of() : known.addresses(Listener.INTERNAL);
        }

        boolean hasTopic(String topic, GroupName group) {
            return table.queues(topic).containsKey(group);
        }

        void kill() {
            exchange.terminate();
            broker.close();
        }

        @Override
        public void close() {
            exchange.close();
            broker.close();
        }
    }

    private RemotingServer broker(int port) throws IOException {
        return RemotingServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                threads,
                new RequestRouter(),
                new RemotingOptions());
    }

    private static String address(RemotingServer broker) {
        return "127.0.0.1:" + broker.address().getPort();
    }

    @BeforeEach
    void start() throws IOException {
        while (members.size() < 3) {
            members.add("127.0.0.1:" + freePort());
        }
        for (int i = 0; i < 3; i++) {
            servers.add(new Server("node-" + (i + 1), port(i), SECRET));
        }
        await(() -> servers.stream().allMatch(server -> server.exchange.reachableMembers() == 3));
    }

    /**
     * Returns a free port below the kernel's ephemeral range, which outgoing connections use
     * heavily.
     */
    static int freePort() {
        return IntStream.generate(() -> FIRST_PORT + NEXT_PORT.getAndIncrement() % PORTS)
                .limit(PORTS)
                .filter(RouteExchangeTest::isFree)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private int port(int member) {
        String address = members.get(member);
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    @AfterEach
    void close() {
        servers.forEach(Server::kill);
        threads.close();
    }

    @Test
    void allNameServersConverge() {
        Server one = servers.get(0);
        Server two = servers.get(1);
        one.publish(A, term(1), topic("T", 4), topic("U", 4));
        two.publish(B, term(1), topic("T", 2));
        await(() ->
                servers.stream()
                        .allMatch(it ->
                                it.hasTopic("T", A)
                                        && it.hasTopic("U", A)
                                        && it.hasTopic("T", B)
                                        && it.addresses(A).size() == 1
                                        && it.addresses(B).size() == 1));
        for (Server server : servers) {
            assertEquals(one.table.queues("T"), server.table.queues("T"));
            assertEquals(Map.of(0L, address(one.broker)), server.addresses(A));
        }
        one.exchange.withdrawTopics(A, term(1), List.of("U"));
        await(() -> servers.stream().noneMatch(it -> it.hasTopic("U", A)));
    }

    @Test
    void lateJoinerReceivesAllRoutes() throws IOException {
        Server one = servers.get(0);
        one.publish(A, term(1), topic("T", 4));
        servers.remove(2).close();
        await(() -> one.exchange.reachableMembers() == 2);
        Server late = new Server("node-3", port(2), SECRET);
        servers.add(late);
        await(() -> late.hasTopic("T", A) && late.addresses(A).size() == 1);
    }

    @Test
    void ignoresRoutesOfOlderTerm() {
        Server old = servers.get(0);
        Server master = servers.get(1);
        old.publish(A, term(1), topic("Old", 4));
        await(() -> servers.stream().allMatch(it -> it.hasTopic("Old", A)));
        master.publish(A, term(2), topic("New", 4));
        // The old master has not noticed the election and keeps publishing itself as master.
        old.publish(A, term(1));
        Map<Long, String> expected = Map.of(0L, address(master.broker));
        await(() ->
                servers.stream()
                        .allMatch(it ->
                                it.addresses(A).equals(expected)
                                        && it.hasTopic("New", A)
                                        && !it.hasTopic("Old", A)));
        old.exchange.publishTopics(A, term(1), List.of(topic("Late", 4)));
        old.publish(B, term(1));
        await(() -> servers.stream().allMatch(it -> it.addresses(B).size() == 1));
        for (Server server : servers) {
            assertEquals(expected, server.addresses(A));
            assertTrue(!server.hasTopic("Late", A), "topics of an old master are ignored");
        }
    }

    @Test
    void removesDeadBrokerAndRestoresItOnRestart() throws IOException {
        Server dying = servers.remove(2);
        dying.publish(A, term(1));
        await(() -> servers.get(0).addresses(A).size() == 1);
        dying.kill();
        await(() -> servers.stream().allMatch(it -> it.addresses(A).isEmpty()));
        Server again = new Server("node-3", port(2), SECRET);
        servers.add(again);
        again.publish(A, term(2));
        await(() -> servers.stream().allMatch(it -> it.addresses(A).size() == 1));
    }

    @Test
    void keepsResponsiveBrokerWhoseNameServerIsDown() {
        Server mute = servers.remove(2);
        Server other = servers.get(0);
        mute.publish(A, term(1));
        await(() -> other.addresses(A).size() == 1);
        long brokerPort = mute.broker.address().getPort();
        mute.exchange.terminate();
        await(() -> other.exchange.reachableMembers() == 2);
        // Wait longer than the heartbeat timeout, so that the broker is probed on every poll.
        long later = System.nanoTime() + 8_000_000_000L;
        await(() -> System.nanoTime() > later || other.addresses(A).isEmpty());
        assertEquals(Map.of(0L, "127.0.0.1:" + brokerPort), other.addresses(A));
        mute.broker.close();
        await(() -> other.addresses(A).isEmpty());
    }

    @Test
    @Tag("full")
    @Tag("cluster")
    void partitionedNameServerKeepsRoutesAndDisconnectsClients() {
        Server one = servers.get(0);
        Server other = servers.get(1);
        other.publish(A, term(1), topic("T", 4));
        await(() -> one.hasTopic("T", A));
        AtomicInteger disconnects = new AtomicInteger();
        one.exchange.onPartition(disconnects::incrementAndGet);
        servers.get(2).exchange.terminate();
        await(() -> one.exchange.reachableMembers() == 2);
        assertEquals(0, disconnects.get(), "two of three are a majority");
        other.exchange.terminate();
        await(() -> disconnects.get() > 0);
        assertTrue(one.hasTopic("T", A));
    }

    @Test
    void rejectsMemberWithWrongSecret() throws IOException {
        Server one = servers.get(0);
        servers.remove(2).close();
        await(() -> one.exchange.reachableMembers() == 2);
        one.publish(A, term(1));
        try (Server outsider = new Server("node-3", port(2), "another secret altogether");
                Socket noise = new Socket(InetAddress.getLoopbackAddress(), port(0))) {
            noise.getOutputStream()
                    .write("HZCaced0005 is how Java begins".getBytes(StandardCharsets.US_ASCII));
            outsider.publish(B, term(9));
            assertTrue(isClosedByPeer(noise), "the connection is closed");
            assertEquals(1, outsider.exchange.reachableMembers());
            // If the machine pauses, the two members may lose contact temporarily.
            await(() -> one.exchange.reachableMembers() == 2);
            assertTrue(outsider.addresses(A).isEmpty());
            assertTrue(one.addresses(B).isEmpty());
        }
    }

    /** Returns whether the peer closes or resets the connection, after any remaining data. */
    private static boolean isClosedByPeer(Socket socket) {
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (IOException reset) {
            return socket.isConnected();
        }
    }

    static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() < deadline, "waited too long");
            LockSupport.parkNanos(5_000_000);
        }
    }
}
