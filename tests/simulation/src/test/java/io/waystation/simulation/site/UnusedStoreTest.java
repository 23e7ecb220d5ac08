package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.replica.NodeQuarantine;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests which retained stores raise the quarantine's alarm. */
@Tag("full")
@Tag("accidents")
final class UnusedStoreTest {
    @Test
    void onlyAnIntactStoreThatNoUserHasWrittenToRaisesNoAlarm(@TempDir Path directory)
            throws Exception {
        Path groups = Files.createDirectory(directory.resolve("groups"));
        try (SiteNodes nodes = new SiteNodes(directory)) {
            nodes.startStandalone("a1", "b1", "c1", "d1", "e1");
            nodes.startInCluster("f1", "g1");
            nodes.await("a send", () -> nodes.accepts("b1"));
            nodes.await(
                    "a master",
                    () ->
                            nodes.api("f1")
                                    .get("/broker-groups/g1")
                                    .at("/replicas/0/state")
                                    .asText()
                                    .equals("MASTER"));
            nodes.api("c1").post("/topics", Map.of("name", "T"));
            retain(nodes, "a1", groups.resolve("new.left"));
            retain(nodes, "b1", groups.resolve("message.left"));
            retain(nodes, "c1", groups.resolve("topic.left"));
            retain(nodes, "d1", groups.resolve("unreadable.left"));
            retain(nodes, "e1", groups.resolve("new.damaged-1"));
            retain(nodes, "f1", groups.resolve("new.restored-1"));
            Files.write(groups.resolve("unreadable.left/state/data.mdb"), new byte[64 << 10]);

            // The second round is a restart, which finds the files that the first has written.
            for (int round = 0; round < 2; round++) {
                try (NodeQuarantine quarantine =
                        new NodeQuarantine(
                                groups,
                                new LmdbGroupStoreProvider(Map.of()),
                                new ThreadEnvironment((_, failure) -> failure.printStackTrace()))) {
                    String alarmed =
                            "Entries: message.left, new.damaged-1, topic.left, unreadable.left";
                    nodes.await("the alarm", () -> !quarantine.alarms().isEmpty());
                    String message = quarantine.alarms().getFirst().message();
                    assertTrue(message.endsWith(alarmed), message);
                    assertEquals(6, quarantine.list().size());
                }
            }
        }
    }

    private static void retain(SiteNodes nodes, String node, Path target) throws Exception {
        nodes.node(node).stop();
        Files.move(nodes.node(node).data().resolve("groups/g1"), target);
    }
}
