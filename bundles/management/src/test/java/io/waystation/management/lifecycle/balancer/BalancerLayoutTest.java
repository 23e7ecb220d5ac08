package io.waystation.management.lifecycle.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.topology.GroupDefinition;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.lifecycle.balancer.BalancerLayout.OtherSite;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

final class BalancerLayoutTest {
    private static final GroupName G1 = new GroupName("g1");
    private static final GroupName G2 = new GroupName("g2");

    @Test
    void listsEveryServiceOfBothSitesAtItsAdvertisedPort() {
        OtherSite other = new OtherSite(List.of("b1", "b2"), Map.of(G1, List.of("b1:30911")));
        assertEquals(
                List.of(
                        "nameservers 9876 [] /health/nameserver [n1:9876, n2:9876, b1:9876,"
                                + " b2:9876]",
                        "external-nameservers 19876 [] /health/nameserver [n1:19876, n2:19876,"
                                + " b1:19876, b2:19876]",
                        "protocol-grpc 8081 []  [n1:8081, n2:8081, b1:8081, b2:8081]",
                        "group-g1 7000 [8000, 6998, 7998] /health/master/g1 [n1:10911, n2:20911,"
                                + " b1:30911, b2:10911]",
                        "group-g2 10921 [10919] /health/master/g2 [n1:10921, n2:20921]"),
                describe(new PublishedAddress("lb:7000", "outer:8000"), other));
    }

    @Test
    void aSecondPortOfAProtocolGetsItsOwnListener() {
        List<NodePort> ports =
                List.of(
                        new NodePort("n1", "stomp", NodePort.State.FAILED, "0.0.0.0:1", 0),
                        new NodePort("n1", "stomp", NodePort.State.LISTENING, "0.0.0.0:2", 0),
                        new NodePort("n2", "stomp", NodePort.State.LISTENING, "0.0.0.0:3", 0),
                        new NodePort("n2", "stomp", NodePort.State.LISTENING, "0.0.0.0:4", 0));
        assertEquals(
                List.of("protocol-stomp 3 []  [n1:3, n2:3]", "protocol-stomp-2 2 []  [n1:2, n2:4]"),
                describe(PublishedAddress.NONE, OtherSite.NONE, ports).subList(2, 4));
    }

    @Test
    void aVipPortYieldsToAnotherListener() {
        assertEquals(
                "group-g1 10923 [] /health/master/g1 [n1:10911, n2:20911]",
                describe(new PublishedAddress("lb:10923", ""), OtherSite.NONE).get(3));
    }

    @Test
    void refusesTwoListenersOnOnePort() {
        ManagementException refusal =
                assertThrows(
                        ManagementException.class,
                        () -> describe(new PublishedAddress("lb:9876", ""), OtherSite.NONE));
        assertTrue(
                refusal.getMessage().contains("nameservers and group-g1 would both use port 9876"));
    }

    private static List<String> describe(PublishedAddress first, OtherSite other) {
        return describe(
                first,
                other,
                List.of(
                        new NodePort("n1", "grpc", NodePort.State.LISTENING, "0.0.0.0:8081", 0),
                        new NodePort("n2", "", NodePort.State.UNKNOWN, "", -1)));
    }

    private static List<String> describe(
            PublishedAddress first, OtherSite other, List<NodePort> ports) {
        Topology topology =
                new Topology(
                        1,
                        "c",
                        Map.of(new NodeId("n1"), node("n1"), new NodeId("n2"), node("n2")),
                        Set.of(),
                        Set.of(),
                        Map.of(G1, group(G1, 0), G2, group(G2, 10)),
                        Set.of(),
                        G1);
        return new BalancerLayout(topology, Map.of(G1, first), Map.of("n2", 20_911), ports, other)
                .listeners().stream()
                        .map(each ->
                                "%s %s %s %s %s"
                                        .formatted(
                                                each.name(),
                                                each.port(),
                                                each.otherPorts(),
                                                each.healthCheck(),
                                                each.targets()))
                        .toList();
    }

    private static NodeInfo node(String id) {
        return new NodeInfo(
                new NodeId(id),
                "z",
                List.of("nameserver", "broker"),
                "1",
                new NodeInfo.Endpoints(id, "", id + ":9876", ""),
                Map.of("broker.port", 10_911, "external.port", 19_876));
    }

    private static GroupDefinition group(GroupName name, int offset) {
        return new GroupDefinition(
                name,
                List.of(new NodeId("n1")),
                "sync",
                offset,
                GroupDefinition.Origin.SETTINGS,
                false);
    }
}
