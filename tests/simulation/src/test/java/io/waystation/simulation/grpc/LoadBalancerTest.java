package io.waystation.simulation.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.grpc.GrpcProtocol;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.system.server.HaProxy;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests the PROXY protocol with HAProxy, for gRPC over TLS and for plain remoting. */
@Tag("full")
@Tag("grpc")
final class LoadBalancerTest {
    /** All clients are on loopback, so {@code set-src} gives them addresses of their own. */
    private static final String SECTION =
            """
            listen port-%1$d
                bind 127.0.0.1:%1$d
                tcp-request connection set-src ipv4(%2$s)
                server node 127.0.0.1:%3$d check %4$s
            """;

    @ParameterizedTest
    @ValueSource(strings = {"send-proxy", "send-proxy-v2 proxy-v2-options crc32c"})
    void clientsKeepTheirAddressesBehindHaProxy(String option, @TempDir Path directory)
            throws Exception {
        try (Gateways node =
                new Gateways(
                        directory,
                        1,
                        "grpc",
                        GrpcProtocol::new,
                        Map.of("zone.networks", "east@192.0.2.0/24"))) {
            NodeApi api = node.administrator();
            api.post("/settings", Map.of("TRUSTED_PROXIES", "127.0.0.1"));
            node.createTopic("T", 1);
            int port = FreePorts.allocate(2);
            String sections =
                    SECTION.formatted(port, "192.0.2.7", node.port(0), option)
                            + SECTION.formatted(port + 1, "192.0.2.8", node.brokerPort(0), option);
            try (var _ = new HaProxy(directory.resolve("proxy"), sections);
                    JavaClients grpc = new JavaClients("127.0.0.1:" + port, true, "");
                    RawConnection remoting = RawConnection.open("127.0.0.1:" + (port + 1))) {
                assertEquals(
                        0,
                        remoting.call(
                                        RequestCode.DELETE_TOPIC_IN_BROKER,
                                        Map.of("topic", "old"),
                                        "")
                                .code());
                grpc.producer("T").send(JavaClients.message("T", "m1").build());

                assertEquals(Set.of("192.0.2.7", "192.0.2.8"), hostsInZone(api, "east"));
                node.await(
                        "the audit record",
                        () -> api.get("/audit").toString().contains("192.0.2.8"));
            }
        }
    }

    private static Set<String> hostsInZone(NodeApi api, String zone) {
        return api.get("/connections").findParents("zone").stream()
                .filter(row -> row.path("zone").asText().equals(zone))
                .map(row -> row.path("address").asText().replaceFirst(":.*", ""))
                .collect(Collectors.toSet());
    }
}
