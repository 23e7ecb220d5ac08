package io.waystation.system.recovery;

import static io.waystation.system.drill.ThreeNodes.GROUP;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.AcknowledgedMessages;
import io.waystation.system.drill.ThreeNodes;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.Prerequisites;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** Tests failover when every fsync blocks on the node that is both master and controller leader. */
@Tag("full")
@Tag("recovery")
final class StalledDiskTest {
    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void anotherNodeTakesOverUntilTheDiskResponds(String strategy) throws Exception {
        Prerequisites.require(
                Files.isExecutable(Path.of("/usr/bin/strace"))
                        && System.getProperty("user.name").equals("root"),
                "it needs strace, and root to attach it");
        try (ThreeNodes nodes = new ThreeNodes(strategy, Map.of())) {
            nodes.start();
            String stalled = nodes.cluster().controllerLeader();
            String other = stalled.equals("n1") ? "n2" : "n1";
            nodes.awaitStable(other);
            if (!nodes.master().equals(stalled)) {
                nodes.run(other, "broker-group", "hand-over", GROUP, stalled);
            }
            String nameServers = nodes.cluster().nameServers();
            try (AcknowledgedMessages messages = new AcknowledgedMessages(nameServers, "Orders")) {
                messages.awaitMoreIn(GROUP);

                Process stall = blockFsyncs(nodes, stalled);
                try {
                    long startNs = System.nanoTime();
                    nodes.await("another master", () -> !nodes.master().equals(stalled));
                    messages.awaitMoreIn(GROUP);
                    System.out.printf(
                            "%s: sends resumed after %s%n",
                            strategy, Duration.ofNanos(System.nanoTime() - startNs));
                    Outcome check = nodes.execute(other, "cluster", "check");
                    assertEquals(1, check.code(), check::toString);
                    assertTrue(check.out().contains("DISK_STALLED, " + stalled), check::toString);
                    assertNotEquals(stalled, nodes.cluster().controllerLeader());
                } finally {
                    stall.destroy();
                    stall.waitFor();
                }

                nodes.cluster().awaitInSync(ThreeNodes.LIMIT);
                nodes.await(
                        "a healthy cluster",
                        () -> nodes.execute(other, "cluster", "check").code() == 0);
                nodes.awaitStable(other);
                nodes.run(other, "broker-group", "hand-over", GROUP, stalled);
                messages.awaitMoreIn(GROUP);
                assertEquals(Set.of(), messages.missing(nameServers));
            }
        }
    }

    /** Blocks the node's fsync calls with {@code strace} until the returned process ends. */
    private static Process blockFsyncs(ThreeNodes nodes, String node) throws IOException {
        long pid =
                nodes.cluster().status().nodes().stream()
                        .filter(status -> status.node().equals(node))
                        .findFirst()
                        .orElseThrow()
                        .pid();
        return new ProcessBuilder(
                        "strace",
                        "--follow-forks",
                        "--attach=" + pid,
                        "--trace=fsync,fdatasync,msync",
                        "--inject=fsync,fdatasync,msync:delay_enter=1000s")
                .redirectErrorStream(true)
                .redirectOutput(nodes.home(node).resolve("strace.log").toFile())
                .start();
    }
}
