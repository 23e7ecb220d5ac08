package io.waystation.system.recovery;

import static io.waystation.system.drill.TestCluster.GROUP;
import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.AcknowledgedMessages;
import io.waystation.system.drill.SlowFsyncs;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine.Outcome;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests failover when every fsync blocks on the node that is both master and controller leader. */
@Tag("full")
@Tag("recovery")
final class StalledDiskTest {
    @ParameterizedTest
    @ValueSource(strings = {"sync", "raft"})
    void anotherNodeTakesOverUntilTheDiskResponds(String strategy) throws Exception {
        SlowFsyncs.requireTools();
        try (TestCluster nodes = new TestCluster(PROCESS, 1, strategy, Map.of())) {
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

                try (var _ = new SlowFsyncs(nodes, List.of(stalled), Duration.ofSeconds(1_000))) {
                    long startNs = System.nanoTime();
                    nodes.await("another master", () -> !nodes.master().equals(stalled));
                    messages.awaitMoreIn(GROUP);
                    System.out.printf(
                            "%s: sends resumed after %s%n",
                            strategy, Duration.ofNanos(System.nanoTime() - startNs));
                    Outcome check = nodes.execute(other, "cluster", "check");
                    assertEquals(1, check.code(), check::toString);
                    // The failover does not wait until a slow disk counts as stalled.
                    assertTrue(
                            check.out().matches("(?s).*DISK_(SLOW|STALLED), " + stalled + ".*"),
                            check::toString);
                    nodes.await(
                            "the alarm of a stalled disk",
                            () ->
                                    nodes.execute(other, "cluster", "check")
                                            .out()
                                            .contains("DISK_STALLED, " + stalled));
                    assertNotEquals(stalled, nodes.cluster().controllerLeader());
                }

                nodes.cluster().awaitInSync(TestCluster.LIMIT);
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
}
