package io.waystation.simulation.cluster;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.spi.NodeId;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests planned changes of master under clients that never refresh their route and never retry. */
class StaleRouteTest {
    private static final String GROUP = "/broker-groups/g1";

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async", "raft"})
    @Tag("full")
    @Tag("simulation")
    void handOversFailNoRequest(String strategy) throws Exception {
        try (EmbeddedCluster cluster =
                new EmbeddedCluster(
                        directory,
                        EmbeddedCluster.Shape.LISTED,
                        3,
                        Map.of("broker.strategy", strategy))) {
            NodeApi api = cluster.nodes.getFirst().api();
            RouteRegistry routes =
                    cluster.nodes.getFirst().service(RouteRegistry.class).orElseThrow();
            cluster.await("a stable group", () -> isStable(api));
            BrokerRoute first =
                    routes.replicas(LinkedSite.GROUP).stream()
                            .filter(route -> route.brokerId() == 0)
                            .findFirst()
                            .orElseThrow();
            List<NodeId> nodes = cluster.nodes.stream().map(EmbeddedNode::id).toList();
            try (StaleClients clients = new StaleClients(first.address(), cluster.nameServer())) {
                for (int step = 1; step <= 4; step++) {
                    cluster.await("progress", clients.progress()::getAsBoolean);
                    cluster.await("a stable group", () -> isStable(api));
                    api.post(
                            GROUP + "/hand-over",
                            Map.of(
                                    "to",
                                    nodes.get((nodes.indexOf(first.node()) + step) % 3).value()));
                }
                cluster.await("progress", clients.progress()::getAsBoolean);
            }
        }
    }

    private static boolean isStable(NodeApi api) {
        return api.get(GROUP)
                .path("replicas")
                .valueStream()
                .filter(replica -> replica.path("electable").asBoolean())
                .map(replica -> replica.path("state").asText())
                .sorted()
                .toList()
                .equals(List.of("MASTER", "SLAVE", "SLAVE"));
    }

    @ParameterizedTest
    @CsvSource({"single,single", "sync,sync"})
    @Tag("full")
    @Tag("dr")
    void switchoversFailNoRequest(String atA, String atB) throws Exception {
        try (TwoSites sites = new TwoSites(directory, atA, atB)) {
            sites.start();

            try (StaleClients clients =
                    new StaleClients(sites.a.status().address(), sites.a.nameServer.endpoint())) {
                for (String target : List.of("b", "a")) {
                    sites.await("progress", clients.progress()::getAsBoolean);
                    sites.b.link().switchover(LinkedSite.GROUP, target);
                }
                sites.await("progress", clients.progress()::getAsBoolean);
            }
        }
    }
}
