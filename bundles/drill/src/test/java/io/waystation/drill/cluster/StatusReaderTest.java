package io.waystation.drill.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.net.TlsOptions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

final class StatusReaderTest {
    @Test
    void aSilentReplicaIsUnknownWhileItsProcessRuns(@TempDir Path home)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sleep", "600").start();
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            int port = silent.getLocalPort();
            ClusterNode node =
                    new ClusterNode(
                            "n1", home, ClusterNode.LOOPBACK, port, port, NodeProcess.of(process));
            assertEquals("unknown", role(node));

            process.destroyForcibly().waitFor();
            assertEquals("down", role(node));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aSilentNameServerIsAProblemButAnAbsentOneIsNot(@TempDir Path home) throws IOException {
        String address;
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            address = ClusterNode.LOOPBACK + ":" + silent.getLocalPort();
            String problem = routeProblem(address, home);
            assertTrue(problem.contains(address + " are unknown"), problem);
        }
        assertEquals("", routeProblem(address, home));
    }

    @Test
    void namesAMembersFileThatItCannotRead(@TempDir Path home) throws IOException {
        Path members = Files.createDirectories(home.resolve("data/groups/g1.members"));
        ClusterNode node = new ClusterNode("n1", home, ClusterNode.LOOPBACK, 1);

        String error = assertThrows(ClusterException.class, () -> role(node)).getMessage();

        assertTrue(error.startsWith("Cannot read " + members), error);
    }

    private static String routeProblem(String nameServer, Path home) {
        try (StatusReader reader =
                new StatusReader(
                        nameServer,
                        () -> home.resolve("keys"),
                        TlsOptions.disabled(),
                        Duration.ofSeconds(2))) {
            return reader.routeProblem(new ClusterPlan(1, 1, "sync", Map.of()));
        }
    }

    private static String role(ClusterNode node) {
        ClusterFile cluster =
                new ClusterFile(
                        new ClusterPlan(1, 1, ClusterPlan.SINGLE, Map.of()),
                        "secret",
                        List.of(node));
        try (StatusReader reader =
                new StatusReader(
                        node.nameServer(),
                        node::clientKeys,
                        TlsOptions.disabled(),
                        Duration.ofMillis(100))) {
            return reader.read(cluster).replicas("g1").getFirst().role();
        }
    }
}
