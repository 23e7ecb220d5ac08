package io.waystation.system.recovery;

import static io.waystation.system.drill.TestCluster.LIMIT;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.CommandLine.Outcome;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tests the protocols that a set-up installs, and the addresses that {@code status} shows. */
@Tag("full")
@Tag("cluster")
final class ChosenProtocolsTest {
    private static final String TIMEOUT = "--timeout=" + LIMIT.toSeconds();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @AutoClose private final GrownCluster cluster = new GrownCluster();

    @Test
    void aSetupReportsAPortInUseAndALaterNodeOpensTheSameProtocols() throws Exception {
        int port = FreePorts.allocate(4);
        cluster.install("n1", "protocol.ports = openwire@%d,stomp@%d".formatted(port, port + 1));
        cluster.install(
                "n2", "protocol.ports = openwire@%d,stomp@%d".formatted(port + 2, port + 3));
        List.of("n1", "n2").forEach(cluster::awaitReady);

        Outcome misspelt = setUp("openwire, mqtt");
        assertTrue(misspelt.err().contains("must list some of openwire"), misspelt::toString);
        try (ServerSocket _ = new ServerSocket(port + 1, 1, LOOPBACK)) {
            Outcome outcome = setUp("OpenWire, stomp");
            assertNotEquals(0, outcome.code());
            assertTrue(
                    outcome.err().contains("not all ports for stomp are open"), outcome::toString);
            assertTrue(
                    status("n1")
                            .get("stomp")
                            .startsWith("not available (n1 cannot open 127.0.0.1:" + (port + 1)));
        }
        cluster.run(
                "n2", "join", cluster.run("n1", "node", "invite").strip(), "--name=n2", TIMEOUT);

        Map<String, String> expected =
                Map.of(
                        "openwire",
                                "failover:(tcp://127.0.0.1:%d,tcp://127.0.0.1:%d)"
                                        .formatted(port, port + 2),
                        "stomp-ws",
                                "ws://127.0.0.1:%d,ws://127.0.0.1:%d"
                                        .formatted(port + 1, port + 3));
        Map<String, String> shown =
                Awaitility.await()
                        .atMost(LIMIT)
                        .until(
                                () -> status("n2"),
                                lines -> lines.entrySet().containsAll(expected.entrySet()));
        assertEquals(
                Set.of(cluster.nameServer("n1"), cluster.nameServer("n2")),
                Set.of(shown.get("rocketmq").split(";")));
        assertEquals(
                List.of(),
                shown.keySet().stream().filter(Set.of("amqp", "http")::contains).toList());
        new Socket(LOOPBACK, port + 2).close();
    }

    private Outcome setUp(String protocols) throws IOException {
        Path answers =
                Files.writeString(
                        cluster.home("n1").resolve("answers"),
                        """
                        node.id = n1
                        broker.strategy = sync
                        admin.password = correct horse 7
                        client.protocols = %s
                        """
                                .formatted(protocols));
        return cluster.attempt("n1", "setup", "--file=" + answers, TIMEOUT);
    }

    private Map<String, String> status(String node) throws Exception {
        return CommandLine.run("", "status", "--home=" + cluster.home(node))
                .out()
                .lines()
                .map(line -> line.split(" +", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
