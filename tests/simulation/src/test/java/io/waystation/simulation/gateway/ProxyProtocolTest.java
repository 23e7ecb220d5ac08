package io.waystation.simulation.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.access.ClientAccess;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.system.wire.RawConnection;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests the PROXY protocol on the client ports of a node. */
@Tag("full")
@Tag("clients")
final class ProxyProtocolTest {
    @Test
    void clientsAddressCountsOnceItsProxyIsTrusted(@TempDir Path directory) throws Exception {
        try (Gateways node =
                new Gateways(
                        directory,
                        1,
                        EchoProtocol.NAME,
                        EchoProtocol::new,
                        Map.of("zone.networks", "east@192.0.2.0/24"))) {
            NodeApi api = node.administrator();
            try (Socket untrusted = connect(node.brokerPort(0), "192.0.2.6")) {
                assertEquals(-1, untrusted.getInputStream().read());
            }
            api.post("/settings", Map.of("TRUSTED_PROXIES", "127.0.0.1"));

            try (LocalNameServer names =
                            new LocalNameServer(
                                    node.tls(0),
                                    node.node(0).service(ClientAccess.class).orElseThrow());
                    RawConnection lookup = RawConnection.open(names.endpoint())) {
                lookup.write(header("192.0.2.7"));
                assertEquals(
                        0, lookup.call(RequestCode.GET_BROKER_CLUSTER_INFO, Map.of(), "").code());
            }
            try (RawConnection remoting = RawConnection.open("127.0.0.1:" + node.brokerPort(0))) {
                remoting.write(header("192.0.2.7"));
                assertEquals(
                        0,
                        remoting.call(
                                        RequestCode.DELETE_TOPIC_IN_BROKER,
                                        Map.of("topic", "old"),
                                        "")
                                .code());
                node.await(
                        "the audit record",
                        () -> api.get("/audit").toString().contains("192.0.2.7"));
                try (EchoClient plugin = new EchoClient(connect(node.port(0), "192.0.2.8"));
                        EchoClient direct = new EchoClient(node.port(0))) {
                    plugin.send(EchoClient.message("T", "m1"));
                    assertEquals("192.0.2.8", direct.receive("G", "T", 60_000).bornHost());
                    assertEquals(
                            Set.of("192.0.2.7:4000", "192.0.2.8:4000"),
                            api.get("/connections").findParents("zone").stream()
                                    .filter(row -> row.path("zone").asText().equals("east"))
                                    .map(row -> row.path("address").asText())
                                    .collect(Collectors.toSet()));
                }
            }
        }
    }

    private static Socket connect(int port, String client) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(header(client));
        return socket;
    }

    private static byte[] header(String client) {
        return ("PROXY TCP4 " + client + " 127.0.0.1 4000 80\r\n")
                .getBytes(StandardCharsets.US_ASCII);
    }
}
