package io.waystation.jmstests.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.jmstests.cluster.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

/** Tests a restore of a backup that was taken while a bridge had stored part of a batch. */
@Tag("full")
@Tag("migration")
final class BridgeRestoreTest {
    @Test
    void reportsTheMissingBridgeAndContinuesWithItsState(@TempDir Path directory) throws Exception {
        String backup = directory.resolve("backup").toString();
        try (TestCluster cluster = new TestCluster(1, 1, ClusterPlan.SINGLE, true);
                VendorProcess broker = new VendorProcess(Vendor.ACTIVEMQ);
                Application theirs = broker.connect()) {
            cluster.createAdministrator();
            try (BridgeAdmin admin = new BridgeAdmin(cluster.api("n1"))) {
                admin.limit("orders", 7);
                theirs.sendNumbers("orders", 0, 100);
                createBridge(admin, broker);
                admin.await("orders", "state", "BLOCKED");
                cluster.commandOn("n1", "backup", "create", "--to", backup);
                admin.api().delete("/bridges/orders");
                admin.api().delete("/cluster-plugins/migration-jms");
            }
            cluster.nodes().stop("n1");
            cluster.commandOn("n1", "backup", "restore", backup, "--replace", "--settings");
            cluster.nodes().restart("n1", TestCluster.TIMEOUT);

            try (BridgeAdmin admin = BridgeAdmin.signIn(cluster, "n1");
                    Application ours =
                            new Application(
                                    new WaystationConnectionFactory(cluster.url())
                                            .createConnection())) {
                admin.awaitMissing("orders");
                assertEquals(7, admin.depth("orders"));
                admin.limit("orders", 0);
                createBridge(admin, broker);
                ours.expectNumbers("orders", 0, 100);
            }
        }
    }

    private static void createBridge(BridgeAdmin admin, VendorProcess broker) {
        admin.install();
        admin.register(broker);
        admin.create("orders", "activemq", "INBOUND", Map.of());
    }
}
