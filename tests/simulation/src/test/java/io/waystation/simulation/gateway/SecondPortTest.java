package io.waystation.simulation.gateway;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.internal.access.ClientPorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A protocol that listens on two ports. */
@Tag("full")
@Tag("clients")
final class SecondPortTest {
    @Test
    void eachPortOpensFailsAndCountsByItself(@TempDir Path directory) throws Exception {
        int first = FreePorts.allocate(2);
        Map<String, String> settings =
                Map.of("protocol.ports", "echo@%d,echo@%d".formatted(first, first + 1));
        ServerSocket occupant = new ServerSocket(first + 1, 1, InetAddress.getLoopbackAddress());
        try (occupant;
                Gateways nodes =
                        new Gateways(directory, 1, EchoProtocol.NAME, EchoProtocol::new, settings);
                EchoClient _ = new EchoClient(first)) {
            await(nodes, "LISTENING 1", "FAILED 0");
            occupant.close();
            await(nodes, "LISTENING 1", "LISTENING 0");
            try (EchoClient _ = new EchoClient(first + 1);
                    EchoClient _ = new EchoClient(first + 1)) {
                await(nodes, "LISTENING 1", "LISTENING 2");
            }
            nodes.administrator().post("/settings", Map.of("PROTOCOLS", "none"));
            await(nodes, "DISABLED 0", "DISABLED 0");
        }
    }

    private static void await(Gateways nodes, String... expected) throws Exception {
        ClientPorts ports = nodes.node(0).service(ClientPorts.class).orElseThrow();
        nodes.await(
                List.of(expected).toString(),
                () ->
                        ports.ports().stream()
                                .map(port -> port.state() + " " + port.connections())
                                .toList()
                                .equals(List.of(expected)));
    }
}
