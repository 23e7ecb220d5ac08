package io.waystation.drill.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

final class JoinProbeTest {
    @Test
    void failsAtOnceIfTheAddedNodeHasExited(@TempDir Path home) {
        JoinProbe probe = probeOfExitedNode(home);
        Awaiter awaiter = new Awaiter(_ -> {});

        ClusterException error =
                assertThrows(
                        ClusterException.class, () -> probe.await(awaiter, Duration.ofMinutes(1)));

        assertEquals(
                "n1 exited before it joined; see its log. Start it with 'local-cluster start';"
                        + " repeating 'add' would add another node.",
                error.getMessage());
    }

    @Test
    void keepsItsAdviceApartFromTheOutputOfTheNode(@TempDir Path home) {
        ClusterException exit = new ClusterException("Node n1 has exited:\nPort in use.");

        assertEquals(
                """
                Node n1 has exited:
                Port in use.
                Start it with 'local-cluster start'; repeating 'add' would add another node.\
                """,
                probeOfExitedNode(home).withAdvice(exit).getMessage());
    }

    private static JoinProbe probeOfExitedNode(Path home) {
        ClusterNode exited = new ClusterNode("n1", home, ClusterNode.LOOPBACK, 1);
        ClusterPlan plan = new ClusterPlan(1, 1, "sync", Map.of());
        return new JoinProbe(new ClusterFile(plan, "secret", List.of(exited)), "n1");
    }
}
