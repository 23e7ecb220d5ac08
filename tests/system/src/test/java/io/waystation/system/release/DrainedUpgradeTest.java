package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.drill.PollingProducer;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.PackagedTree;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.nio.file.Path;
import java.util.List;

/** Tests that {@code cluster upgrade} from the last release fails no send of RocketMQ's client. */
@DisabledIfSystemProperty(
        named = "server",
        matches = "rocketmq",
        disabledReason = "a cluster of nodes")
final class DrainedUpgradeTest {
    @Test
    @Tag("full")
    @Tag("upgrade")
    void failsNoSend() throws Exception {
        Path directory = ServerKind.WAYSTATION.newDirectory();
        Path tree = directory.resolve("waystation");
        PackagedTree.install(Released.LATEST.installed().tree(), tree, "old");
        try (Deployment nodes = new Deployment(new Release(tree), "sync", 1, directory)) {
            nodes.start();
            nodes.awaitWritable();
            nodes.run("topic", "create", "orders");
            PackagedTree.install(Release.CURRENT.tree(), tree, "new");
            nodes.query("cluster", "upgrade", "--dry-run");
            try (PollingProducer producer =
                    new PollingProducer(nodes.cluster().nameServers(), "orders")) {
                String plan = nodes.run("cluster", "upgrade", "--json");

                producer.assertNoSendFails();
                assertEquals(
                        List.of("new", "new", "new"),
                        TestCluster.JSON.readTree(plan).findValuesAsText("running"));
            }
        }
    }
}
