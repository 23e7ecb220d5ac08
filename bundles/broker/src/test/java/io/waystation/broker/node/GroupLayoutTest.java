package io.waystation.broker.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.remoting.GroupTopology;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tests that the VIP channel does not take the port of a node that starts later on the same host.
 */
final class GroupLayoutTest {
    private static final NodeInfo SELF = node("n1", 10_913);
    private static final NodeInfo OTHER = node("n2", 10_911);

    private record Features(FeatureLevel level, boolean isUpgradedFromFirstRelease)
            implements ClusterFeatures {
        @Override
        public Optional<ClusterId> clusterId() {
            return Optional.empty();
        }

        @Override
        public boolean isJoining() {
            return false;
        }

        @Override
        public OptionalInt convertedFrom() {
            return OptionalInt.empty();
        }

        @Override
        public boolean isRejoining() {
            return false;
        }
    }

    private record Registered(Topology current, NodeInfo self) implements ClusterTopology {}

    @Test
    void anUpgradedInstallationOpensTheVipPortOnlyOnRequest() {
        Features finalized = new Features(FeatureLevel.BASE, true);
        assertFalse(view("auto", finalized, SELF, OTHER).servesVipChannel());
        assertTrue(view("true", finalized, SELF, OTHER).servesVipChannel());
    }

    @Test
    void aNewClusterWaitsForThePortsOfAllNodes() {
        Features created = new Features(FeatureLevel.BASE, false);
        assertFalse(view("auto", created, SELF).servesVipChannel());
        assertTrue(view("auto", created, SELF, OTHER).servesVipChannel());
        assertTrue(view("auto", created, SELF, OTHER).isReserved(10_911));
        assertFalse(view("false", created, SELF, OTHER).servesVipChannel());
    }

    private static GroupTopology view(
            String vipChannel, Features features, NodeInfo... registered) {
        Map<String, Object> values =
                Map.of(
                        "broker_vipChannel",
                        vipChannel,
                        "broker_groups",
                        new String[] {"g1@n1+n2"},
                        "cluster_nodes",
                        new String[] {"n1@127.0.0.1:1", "n2@127.0.0.1:2"});
        BrokerSettings settings =
                (BrokerSettings)
                        Proxy.newProxyInstance(
                                BrokerSettings.class.getClassLoader(),
                                new Class<?>[] {BrokerSettings.class},
                                (_, method, _) -> values.get(method.getName()));
        Map<NodeId, NodeInfo> nodes =
                Stream.of(registered).collect(Collectors.toMap(NodeInfo::id, node -> node));
        Topology topology =
                new Topology(1, "c", nodes, Set.of(), Set.of(), Map.of(), Set.of(), null);
        return new GroupLayout(settings, new Registered(topology, SELF), features)
                .viewOf(new GroupName("g1"));
    }

    private static NodeInfo node(String id, int port) {
        return new NodeInfo(
                new NodeId(id),
                "default",
                List.of("broker"),
                "",
                new NodeInfo.Endpoints("127.0.0.1", "", "", ""),
                Map.of(NodeInfo.BROKER_PORT, port));
    }
}
