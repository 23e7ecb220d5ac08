package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertContains;
import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

import javax.jms.JMSException;
import javax.jms.MessageConsumer;
import javax.jms.TextMessage;

/** Tests a restore of a backup that was taken while a bridge had stored part of a batch. */
@Tag("full")
@Tag("migration")
final class BridgeRestoreTest {
    @Test
    void aRestoredBridgeWaitsForAnAdministratorAndContinuesWithItsState(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = TestCluster.standalone(WARM, Map.of()).start();
                VendorProcess broker = new VendorProcess(Vendor.ACTIVEMQ);
                Application theirs = broker.connect()) {
            backUpAndRestore(cluster, broker, directory, "--replace", "--settings");
            try (BridgeAdmin admin = BridgeAdmin.signIn(cluster, "n1");
                    Application ours = connect(cluster)) {
                admin.awaitBridges("orders", "prices");
                admin.limit("orders", 0);
                // The backup has no passphrase.
                assertRefused("Enter the broker's URL", () -> admin.control("orders", "start"));
                admin.register(broker);
                assertEquals("STOPPED", admin.control("orders", "resume").path("state").asText());
                assertContains(
                        "Bridge orders is STOPPED. A restore",
                        assertThrows(
                                        AssertionError.class,
                                        () -> cluster.command("n1", "bridge", "status"))
                                .getMessage());
                assertEquals(7, admin.depth("orders"));
                cluster.commandAsAdministrator("bridge", "start", "orders");
                ours.expectNumbers("orders", 0, 100);

                // The subscription may belong to the original cluster, and so survives.
                MessageConsumer prices =
                        ours.session.createConsumer(ours.session.createTopic("prices"));
                theirs.producer.send(
                        theirs.session.createTopic("prices"),
                        theirs.session.createTextMessage("kept"));
                admin.api().delete("/bridges/prices?force=true");
                admin.create("prices", "activemq", "INBOUND", Map.of("kind", "TOPIC"));
                assertEquals("kept", ((TextMessage) Application.receive(prices)).getText());
            }
        }
    }

    @Test
    void aRestoreWithoutSettingsReportsTheMissingBridges(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.standalone(WARM, Map.of()).start();
                VendorProcess broker = new VendorProcess(Vendor.ACTIVEMQ)) {
            backUpAndRestore(cluster, broker, directory, "--replace");
            try (BridgeAdmin admin = BridgeAdmin.signIn(cluster, "n1");
                    Application ours = connect(cluster)) {
                admin.awaitMissing("orders", "prices");
                admin.limit("orders", 0);
                createBridge(admin, broker);
                ours.expectNumbers("orders", 0, 100);
            }
        }
    }

    /** Restores a backup with two bridges into a cluster that has neither them nor the plugin. */
    private static void backUpAndRestore(
            TestCluster cluster, VendorProcess broker, Path directory, String... options)
            throws Exception {
        String backup = directory.resolve("backup").toString();
        cluster.setUpAdministrator();
        try (BridgeAdmin admin = new BridgeAdmin(cluster.administrator("n1"));
                Application theirs = broker.connect()) {
            admin.limit("orders", 7);
            theirs.sendNumbers("orders", 0, 100);
            createBridge(admin, broker);
            admin.create("prices", "activemq", "INBOUND", Map.of("kind", "TOPIC"));
            admin.await("orders", "state", "BLOCKED");
            cluster.command("n1", "backup", "create", "--no-encryption", "--to", backup);
            // Without its broker, the bridge leaves the subscription there.
            admin.api().put("/bridge-brokers/activemq", Map.of("password", "wrong"));
            admin.api().delete("/bridges/orders?force=true");
            admin.api().delete("/bridges/prices?force=true");
            admin.api().delete("/cluster-plugins/migration-jms");
        }
        cluster.cluster().stop("n1");
        cluster.command(
                "n1",
                Stream.concat(Stream.of("backup", "restore", backup), Stream.of(options))
                        .toArray(String[]::new));
        cluster.cluster().restart("n1", TestCluster.LIMIT);
    }

    private static Application connect(TestCluster cluster) throws JMSException {
        return new Application(new WaystationConnectionFactory(cluster.url()).createConnection());
    }

    private static void createBridge(BridgeAdmin admin, VendorProcess broker) {
        admin.install();
        admin.register(broker);
        admin.create("orders", "activemq", "INBOUND", Map.of());
    }
}
