package io.waystation.nameserver;

import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.B;
import static io.waystation.nameserver.Routes.NODE_1;
import static io.waystation.nameserver.Routes.NODE_2;
import static io.waystation.nameserver.Routes.term;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.TopicRoute;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tests the routes of local-first topics, which prefer brokers in the client's zone. Broker group A
 * is in zone east and group B is in zone west.
 */
class LocalFirstTest {
    private static final int TIMEOUT_MS = 180_000;
    private static final int READ = 4;
    private static final int READ_WRITE = 6;
    private static final int LOCAL_FIRST = READ_WRITE | TopicRoute.LOCAL_FIRST;
    private static final Map<String, Integer> BOTH =
            Map.of("broker-a", READ_WRITE, "broker-b", READ_WRITE);

    private final RouteTable table = new RouteTable();
    private final RouteResponses responses =
            new RouteResponses(table, new KvConfig(), Listener.INTERNAL);

    LocalFirstTest() {
        table.publish(route(A, NODE_1, "East", 0, 3));
        table.publish(route(B, NODE_2, "west", 0, 3));
        table.publishTopics(A, term(3), List.of(topic("Local", LOCAL_FIRST), topic("T", 6)));
        table.publishTopics(B, term(3), List.of(topic("Local", LOCAL_FIRST), topic("T", 6)));
    }

    private static BrokerRoute route(
            GroupName group, NodeId node, String zone, long brokerId, int term) {
        return new BrokerRoute("C1", group, node, zone, brokerId, "127.0.0.1:1", term(term));
    }

    private static TopicRoute topic(String name, int permissions) {
        return new TopicRoute(name, 4, 4, permissions, 0);
    }

    private Map<String, Integer> permissions(String topic, String zone) {
        return permissions(responses.route(topic, zone));
    }

    private static Map<String, Integer> permissions(byte[] route) {
        Map<String, Integer> permissions = new TreeMap<>();
        TopicRouteData.decode(route)
                .queues()
                .forEach(queues -> permissions.put(queues.brokerName(), queues.perm()));
        return permissions;
    }

    @Test
    void producerWritesOnlyToItsOwnZone() {
        assertEquals(
                Map.of("broker-a", READ_WRITE, "broker-b", READ), permissions("Local", "east"));
        assertEquals(
                Map.of("broker-a", READ, "broker-b", READ_WRITE), permissions("Local", "west"));
    }

    @Test
    void otherTopicsAreUnaffected() {
        assertEquals(BOTH, permissions("T", "east"));
        assertEquals(BOTH, permissions("%RETRY%workers", "east"));
    }

    @Test
    void producerWithoutLocalGroupWritesToAllZones() {
        assertEquals(BOTH, permissions("Local", "north"));
    }

    @Test
    void fallsBackToOtherZonesWhileLocalZoneIsDown() {
        table.withdraw(A, NODE_1, term(3));
        assertEquals(Map.of("broker-b", READ_WRITE), permissions("Local", "east"));
        table.publish(route(A, NODE_1, "east", 0, 4));
        assertEquals(
                Map.of("broker-a", READ_WRITE, "broker-b", READ), permissions("Local", "east"));
    }

    @Test
    void fallsBackIfLocalGroupHasNoMaster() {
        table.publish(route(A, NODE_1, "east", 1, 3));
        assertEquals(BOTH, permissions("Local", "east"));
    }

    @Test
    void fallsBackIfLocalGroupIsNotWritable() {
        responses.setWritable("broker-a", false);
        assertEquals(
                Map.of("broker-a", READ, "broker-b", READ_WRITE), permissions("Local", "east"));
    }

    @Test
    void groupIsInZoneOfItsMaster() {
        table.publish(route(A, NODE_1, "east", 1, 4));
        table.publish(route(A, NODE_2, "west", 0, 4));
        assertEquals(BOTH, permissions("Local", "west"));
        assertEquals(BOTH, permissions("Local", "east"), "no master is in zone east");
    }

    @Test
    void resolvesClientZoneFromHeaderThenAddressThenNameServer() {
        assertEquals(READ, requestPermissions("east").get("broker-b"));
        assertEquals(READ, requestPermissions("", "east@127.0.0.0/8").get("broker-b"));
        assertEquals(READ, requestPermissions("").get("broker-a"));
    }

    /**
     * Requests the test topic's route from a name server in zone west, and returns the queue
     * permissions by broker group.
     */
    private static Map<String, Integer> requestPermissions(String declared, String... networks) {
        ZoneNetworks now = ZoneNetworks.of(List.of(networks));
        ClientZones zones = new ClientZones("west", () -> now);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (NameServer server = NameServer.start(new InetSocketAddress(loopback, 0), null, zones);
                IoThreads threads = new IoThreads("test", 1);
                RemotingClient client =
                        new RemotingClient(threads, new RequestRouter(), new RemotingOptions())) {
            server.registry().publish(route(A, NODE_1, "east", 0, 3));
            server.registry().publish(route(B, NODE_2, "west", 0, 3));
            for (GroupName group : List.of(A, B)) {
                server.registry()
                        .publishTopics(group, term(3), List.of(topic("Local", LOCAL_FIRST)));
            }
            RemotingChannel channel =
                    client.connect(new InetSocketAddress(loopback, server.port()), TIMEOUT_MS)
                            .join();
            RemotingCommand request =
                    RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                            .add("topic", "Local");
            if (!declared.isEmpty()) {
                request.add("__ZONE_NAME", declared);
            }
            RemotingCommand response = channel.call(request, TIMEOUT_MS).join();
            Map<String, Integer> permissions = permissions(response.bodyBytes());
            response.release();
            return permissions;
        }
    }
}
