package io.waystation.nameserver;

import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.NODE_1;
import static io.waystation.nameserver.Routes.NODE_2;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.NodeId;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.TopicRouteData;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class ExternalRoutesTest {
    private final RouteTable table = new RouteTable(() -> 0);

    ExternalRoutesTest() {
        table.publish(route(NODE_1, 0), "host:1", PublishedAddress.NONE);
        table.publish(route(NODE_2, 1), "host:2", PublishedAddress.NONE);
        table.publishTopics(A, term(1), List.of(topic("T", 1)));
    }

    @Test
    void eachListenerServesItsOwnAddresses() {
        assertEquals(Map.of(0L, "node-1:10911", 1L, "node-2:10911"), addresses(Listener.INTERNAL));
        assertEquals(Map.of(0L, "host:1", 1L, "host:2"), addresses(Listener.EXTERNAL));
        assertEquals(Optional.empty(), ExternalRoutes.alarm(table));
    }

    @Test
    void aStandInKeepsItsExternalAddress() {
        table.withdraw(A, NODE_1, term(1));
        assertEquals(Map.of(0L, "host:2"), addresses(Listener.EXTERNAL));
    }

    @Test
    void aMissingOrRepeatedAddressRaisesAnAlarm() {
        table.publish(route(NODE_2, 1), "", PublishedAddress.NONE);
        assertEquals("node-2:10911", addresses(Listener.EXTERNAL).get(1L));
        assertEquals(
                "broker-a@node-2:10911 has no external address",
                ExternalRoutes.alarm(table).orElseThrow().message());

        table.publish(route(NODE_2, 1), "host:1", PublishedAddress.NONE);
        assertEquals(
                "broker-a@node-1:10911 and broker-a@node-2:10911 share the external address host:1",
                ExternalRoutes.alarm(table).orElseThrow().message());
    }

    @Test
    void theAddressFollowsAllThatEarlierReleasesRead() {
        byte[] earlier = entry("").encode();
        byte[] extended = entry("host:1").encode();
        assertArrayEquals(earlier, Arrays.copyOf(extended, earlier.length));
        assertEquals(entry("host:1"), SharedEntry.decode(extended));
    }

    @Test
    void applicationsGetTheBalancerWhileAnyReplicaPublishesIt() {
        table.publish(route(NODE_2, 1), "host:2", new PublishedAddress("lb:1", "outer:1"));
        assertEquals(Map.of(0L, "lb:1", 1L, "node-2:10911"), addresses(Listener.INTERNAL));
        assertEquals(Map.of(0L, "outer:1", 1L, "host:2"), addresses(Listener.EXTERNAL));

        table.publish(route(NODE_2, 1), "host:2", new PublishedAddress("", "outer:1"));
        assertEquals("node-1:10911", addresses(Listener.INTERNAL).get(0L));

        table.withdraw(A, NODE_2, term(1));
        assertEquals(Map.of(0L, "host:1"), addresses(Listener.EXTERNAL));
    }

    @Test
    void theBalancerOutlastsAnElection() {
        table.publish(route(NODE_2, 1), "host:2", new PublishedAddress("lb:1", ""));
        table.withdraw(A, NODE_1, term(1));
        assertEquals(Map.of(0L, "lb:1"), addresses(Listener.INTERNAL));
    }

    @Test
    void nodesAndOwnClientsGetTheMastersAddressToo() {
        table.publish(route(NODE_1, 0), "host:1", new PublishedAddress("lb:1", ""));
        byte[] cluster =
                new RouteResponses(table, new KvConfig(), Listener.INTERNAL)
                        .withNodeAddresses()
                        .clusters();
        BrokerData group = ClusterInfo.decode(cluster).brokers().get(A.value());
        assertEquals("node-1:10911", group.addresses().get(0L));
        assertEquals("lb:1", group.publishedAddress());
        assertEquals(List.of(route(NODE_1, 0), route(NODE_2, 1)), table.replicas(A));
    }

    @Test
    void thePublishedAddressFollowsAllThatEarlierReleasesRead() {
        for (String external : List.of("", "host:1")) {
            SharedEntry balanced =
                    new SharedEntry(
                            term(1),
                            1,
                            NODE_1,
                            new SharedEntry.Replica(
                                    route(NODE_1, 0),
                                    external,
                                    new PublishedAddress("lb:1", ""),
                                    true));
            byte[] earlier = entry(external).encode();
            assertArrayEquals(earlier, Arrays.copyOf(balanced.encode(), earlier.length));
            assertEquals(balanced, SharedEntry.decode(balanced.encode()));
        }
    }

    private static SharedEntry entry(String external) {
        return new SharedEntry(
                term(1),
                1,
                NODE_1,
                new SharedEntry.Replica(route(NODE_1, 0), external, PublishedAddress.NONE, true));
    }

    private static BrokerRoute route(NodeId node, long id) {
        return new BrokerRoute("C1", A, node, "z1", id, node + ":10911", term(1));
    }

    private Map<Long, String> addresses(Listener listener) {
        byte[] route =
                new RouteResponses(table, new KvConfig(), listener)
                        .routeOfTopicOrBrokers("T", "z1");
        return TopicRouteData.decode(route).brokers().getFirst().addresses();
    }
}
