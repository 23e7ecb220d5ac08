package io.waystation.nameserver;

import static io.waystation.nameserver.RouteExchangeTest.await;
import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.B;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.TopicRoute;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Tests what crosses the network between two real Hazelcast members, through recording proxies. */
@Execution(ExecutionMode.CONCURRENT) // It waits 30 s for the periodic resending of routes.
class RouteEncryptionTest {
    private static final String SECRET = "the secret of the test cluster";
    private static final String TOPIC = "salaries-of-the-board";

    private final IoThreads threads = new IoThreads("test", 1);
    private final List<Integer> ports =
            List.of(RouteExchangeTest.freePort(), RouteExchangeTest.freePort());
    private final List<RecordingProxy> proxies;
    private final List<RouteExchange> started = new ArrayList<>();
    private final Map<Integer, List<String>> secrets = new ConcurrentHashMap<>();
    private final List<RouteTable> tables = new ArrayList<>();

    RouteEncryptionTest() throws IOException {
        proxies = List.of(new RecordingProxy(ports.get(0)), new RecordingProxy(ports.get(1)));
    }

    private RouteExchange start(int index) {
        RouteTable table = new RouteTable();
        tables.add(table);
        RemotingClient client =
                new RemotingClient(threads, new RequestRouter(), new RemotingOptions());
        started.add(
                new RouteExchange(
                        table,
                        new MemberOptions(
                                new NodeId("node-" + index),
                                "test",
                                "127.0.0.1",
                                proxies.get(index).address(),
                                ports.get(index),
                                () -> proxies.stream().map(RecordingProxy::address).toList(),
                                new SecretHandshake(
                                        () -> secrets.getOrDefault(index, List.of(SECRET)),
                                        60_000)),
                        new BrokerFailureDetector(table, client, System::nanoTime)));
        return started.getLast();
    }

    @AfterEach
    void close() throws IOException {
        started.forEach(RouteExchange::terminate);
        for (RecordingProxy proxy : proxies) {
            proxy.close();
        }
        threads.close();
    }

    private boolean wasOnTheWire(String text) {
        return proxies.stream().anyMatch(proxy -> proxy.hasSeen(text));
    }

    private void exchange(
            RouteExchange from, RouteExchange to, GroupName group, List<TopicRoute> topics) {
        RouteTable table = tables.get(started.indexOf(to));
        from.publishTopics(group, term(1), topics);
        await(() ->
                topics.stream().allMatch(it -> it.equals(table.allQueues(it.topic()).get(group))));
    }

    @Test
    @Tag("full")
    @Tag("cluster")
    void routesCanBeNeitherReadNorAltered() {
        RouteExchange first = start(0);
        assertEquals(RouteEncryption.UNCONNECTED, first.encryption());
        RouteExchange second = start(1);
        exchange(first, second, A, List.of(topic(TOPIC, 4)));

        proxies.forEach(RecordingProxy::corruptNextRoutes);
        // These entries span several records, and almost all of their bytes are topic names.
        exchange(
                second,
                first,
                B,
                IntStream.range(0, 10_000).mapToObj(i -> topic(TOPIC.repeat(5) + i, 8)).toList());

        await(() -> proxies.stream().anyMatch(RecordingProxy::hasCorruptedConnectionEnded));
        await(() -> first.encryption() == RouteEncryption.ENCRYPTED);
        assertTrue(wasOnTheWire("WSS1"), "the members connect through the proxies");
        for (String name : List.of(TOPIC, A.value(), "node-1", "waystation-test")) {
            assertFalse(wasOnTheWire(name), name);
        }
    }

    @Test
    @Tag("full")
    @Tag("cluster")
    void membersFollowARotationAndOneThatMissesItIsDisconnected() {
        secrets.put(0, List.of(SECRET, "next"));
        secrets.put(1, List.of("next", SECRET));
        RouteExchange first = start(0);
        RouteExchange second = start(1);
        exchange(first, second, A, List.of(topic(TOPIC, 4)));

        secrets.replaceAll((_, _) -> List.of("next"));
        // This outlasts the closing of the connection and Hazelcast's heartbeat timeout.
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(8);
        for (int i = 0; System.nanoTime() - endNs < 0; i++) {
            exchange(first, second, A, List.of(topic(TOPIC + i, 4)));
            assertEquals(4, first.reachableMembers() + second.reachableMembers());
        }

        secrets.put(0, List.of("third"));
        await(() -> first.reachableMembers() == 1);
    }
}
