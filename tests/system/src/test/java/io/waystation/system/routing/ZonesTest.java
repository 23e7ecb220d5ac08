package io.waystation.system.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.client.Admin;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Tests zone-aware routing with one node in each of two zones. There are two consumer groups, each
 * with one member in each zone. One group rebalances its queues between members of different client
 * versions, and the other uses POP. Both subscribe to an ordinary topic and to a local-first topic,
 * whose producers prefer the broker groups in their own zone.
 */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "RocketMQ always hides other zones, and has no rule for consumers")
@Tag("full")
@Tag("clients")
final class ZonesTest {
    private static final String EAST = "east";
    private static final String WEST = "west";
    private static final String LOCAL = "Local";
    private static final String OTHER = "Other";
    private static final String REBALANCING = "C";
    private static final String POPPING = "P";
    private static final long INVISIBLE_MS = 10_000;
    private static final int QUEUES = 2;
    private static final int ROUND = 2 * QUEUES;

    private static final int CALL_TIMEOUT_MS = 30_000;

    /**
     * The timeout for routing to converge. Clients refresh routes every second in this test, but
     * rebalance only every 20 s unless they are notified.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(6);

    /** The timeout for receiving one round of messages, which may need one rebalance. */
    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(90);

    private final int firstPort = FreePorts.allocate(2);
    private final MessageServer east = node(EAST, 0);
    private final MessageServer west = node(WEST, 1);
    private final Map<String, Producer> producers = new TreeMap<>();
    private final List<RocketClient> clients = new ArrayList<>();

    /**
     * The zones in which the rebalancing (non-POP) consumer group received each message, keyed by
     * message body.
     */
    private final Map<String, Set<String>> pushReceivers = new ConcurrentHashMap<>();

    private final Map<String, Set<String>> popReceivers = new ConcurrentHashMap<>();

    private final Set<String> acknowledged = new HashSet<>();
    private int sent;

    private MessageServer node(String zone, int number) {
        String members = "127.0.0.1:" + firstPort + ",127.0.0.1:" + (firstPort + 1);
        List<String> extra =
                List.of(
                        "node.id=" + zone,
                        "node.zone=" + zone,
                        "broker.group=" + zone,
                        "nameserver.list=" + members,
                        "hazelcast.list=" + members,
                        "hazelcast.port=" + (firstPort + number),
                        "cluster.secret=secret-of-this-cluster");
        return ServerKind.chosen().create(ServerSettings.defaults().asProcess().with(extra));
    }

    @BeforeEach
    void start() {
        east.start();
        west.start();
    }

    @AfterEach
    void close() {
        clients.reversed().forEach(RocketClient::close);
        east.close();
        west.close();
    }

    @Test
    void trafficStaysInItsZoneAndFailsOver() {
        createTopics();
        producers.put(EAST, connect(EAST).producer(ProducerOptions.of("P-east")));
        producers.put(WEST, connect(WEST).producer(ProducerOptions.of("P-west")));
        List<PushConsumer> eastern = consumers(EAST);
        List<PushConsumer> western = consumers(WEST);
        Map<String, String> sameZone = Map.of(EAST, EAST, WEST, WEST);
        awaitRouting(sameZone, sameZone);

        eastern.forEach(PushConsumer::close);
        awaitRouting(sameZone, Map.of(EAST, WEST, WEST, WEST));
        consumers(EAST);
        awaitRouting(sameZone, sameZone);

        east.kill();
        awaitRouting(Map.of(EAST, WEST, WEST, WEST), Map.of(WEST, WEST));
        east.start();
        awaitRouting(sameZone, sameZone);

        western.forEach(PushConsumer::close);
        awaitRouting(sameZone, Map.of(EAST, EAST, WEST, EAST));
        Awaitility.await().atMost(ROUND_TIMEOUT).until(() -> areReceived(acknowledged));
    }

    private boolean areReceived(Set<String> bodies) {
        return pushReceivers.keySet().containsAll(bodies)
                && popReceivers.keySet().containsAll(bodies);
    }

    private void createTopics() {
        try (Waystation client =
                Waystation.connect(
                        ClientOptions.of(east.nameServer()).callTimeoutMs(CALL_TIMEOUT_MS))) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> client.admin().cluster().brokers().size() == 2);
            int perm = QueueData.PERM_READ | QueueData.PERM_WRITE;
            client.admin().putTopic(new TopicConfig(OTHER, QUEUES, QUEUES, perm, false));
            client.admin()
                    .putTopic(
                            new TopicConfig(LOCAL, QUEUES, QUEUES, perm, false)
                                    .with(TopicConfig.LOCAL_FIRST, "true"));
        }
        Admin admin = connect(WEST).admin();
        for (MessageServer node : List.of(east, west)) {
            admin.enablePop(node.brokerAddress(), LOCAL, POPPING);
            admin.enablePop(node.brokerAddress(), OTHER, POPPING);
        }
    }

    private RocketClient connect(String zone) {
        return connect(zone.equals(WEST) ? ClientVersion.V5_5_0 : ClientVersion.V4_9_8, zone);
    }

    private RocketClient connect(ClientVersion version, String zone) {
        String all = east.nameServer() + ";" + west.nameServer();
        RocketClient client = version.connect(all, zone);
        clients.add(client);
        return client;
    }

    /** Starts one consumer of each group in a zone. */
    private List<PushConsumer> consumers(String zone) {
        PushConsumer rebalancing =
                connect(zone)
                        .pushConsumer(
                                PushOptions.of(REBALANCING, LOCAL).and(OTHER).commitEveryMs(500),
                                message -> received(pushReceivers, zone, message.body()));
        PushConsumer popping =
                connect(ClientVersion.V5_5_0, zone)
                        .popConsumer(
                                PushOptions.of(POPPING, LOCAL).and(OTHER),
                                INVISIBLE_MS,
                                message -> received(popReceivers, zone, message.body()));
        return List.of(rebalancing, popping);
    }

    private static boolean received(Map<String, Set<String>> by, String zone, String body) {
        by.computeIfAbsent(body, name -> new ConcurrentSkipListSet<>()).add(zone);
        return true;
    }

    /**
     * Sends rounds of messages to both topics until the routing is as expected, and asserts that
     * one more round has the same routing.
     *
     * @param writers maps each producer's zone to the broker group that must store its messages for
     *     the local-first topic
     * @param readers maps each broker group to the zone that must consume its messages, in both
     *     topics
     */
    private void awaitRouting(Map<String, String> writers, Map<String, String> readers) {
        Routing expected = new Routing(writers, readers);
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> observeRouting().equals(expected));
        assertEquals(expected, observeRouting());
    }

    private record Routing(Map<String, String> writers, Map<String, String> readers) {}

    private Routing observeRouting() {
        Map<String, String> writers = new HashMap<>();
        Map<String, String> readers = new HashMap<>();
        Map<String, String> groups = new HashMap<>();
        producers.forEach((zone, producer) -> {
            for (int i = 0; i < ROUND; i++) {
                Sent local = send(producer, LOCAL, groups);
                writers.merge(zone, local.queue().broker(), ZonesTest::both);
                send(producer, OTHER, groups);
            }
        });
        Awaitility.await().atMost(ROUND_TIMEOUT).until(() -> areReceived(groups.keySet()));
        for (Map<String, Set<String>> received : List.of(pushReceivers, popReceivers)) {
            groups.forEach((body, group) ->
                    received.getOrDefault(body, Set.of())
                            .forEach(zone -> readers.merge(group, zone, ZonesTest::both)));
        }
        return new Routing(writers, readers);
    }

    private Sent send(Producer producer, String topic, Map<String, String> groups) {
        String body = "message " + sent++;
        Sent result = producer.send(Outgoing.of(topic, body));
        assertTrue(result.ok(), result::status);
        acknowledged.add(body);
        groups.put(body, result.queue().broker());
        return result;
    }

    private static String both(String one, String other) {
        return one.equals(other) ? one : "several";
    }
}
