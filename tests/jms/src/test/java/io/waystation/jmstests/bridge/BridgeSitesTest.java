package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertContains;
import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;
import static io.waystation.system.server.NodeKind.WARM;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests bridges that are defined at one site of a disaster-recovery link. */
@Tag("full")
@Tag("migration")
final class BridgeSitesTest {
    @Test
    void theMirrorStandsByAndContinuesWithThePrimarysState(@TempDir Path directory)
            throws Exception {
        try (TestCluster sites = startSites();
                VendorProcess broker = new VendorProcess(Vendor.ACTIVEMQ);
                Application theirs = broker.connect();
                Application ours =
                        new Application(
                                new WaystationConnectionFactory(sites.url()).createConnection());
                BridgeAdmin primary = new BridgeAdmin(sites.administrator("a1"));
                BridgeAdmin mirror = BridgeAdmin.signIn(sites, "b1")) {
            primary.install();
            primary.register(broker);
            primary.limit("orders", 7);
            theirs.sendNumbers("orders", 0, 100);
            primary.create("orders", "activemq", "INBOUND", Map.of());
            primary.await("orders", "state", "BLOCKED");

            mirror.awaitBridges("orders");
            mirror.await("orders", "problem", ".*lacks files of activemq.*activemq-client.*");
            BridgeAdmin.await(mirror::alarms, alarms -> alarms.contains("BRIDGE_NOT_READY"));
            Path other = Files.writeString(directory.resolve("trust.p12"), "other");
            assertRefused(
                    "Upload it there first",
                    () -> mirror.api().upload("/bridge-brokers/activemq/files/trust.p12", other));
            assertRefused("at the primary", () -> mirror.api().delete("/bridges/orders"));
            mirror.upload(broker);
            assertEquals("STANDBY", mirror.await("orders", "problem", "").path("state").asText());
            String check = mirror.api().get("/cluster/check").toString();
            assertFalse(check.contains("SITE_BRIDGES_DIFFER"), check);

            sites.cluster().stop("a1");
            sites.command("b1", "dr", "failover", "--to=b", "--yes");
            mirror.await("orders", "state", "BLOCKED");
            mirror.limit("orders", 0);
            ours.expectNumbers("orders", 0, 100);
        }
    }

    @Test
    void aSwitchoverMovesTheBridgesAndAPromotedCopyStopsThem() throws Exception {
        try (TestCluster sites = startSites();
                VendorProcess broker = new VendorProcess(Vendor.ACTIVEMQ);
                BridgeAdmin first = new BridgeAdmin(sites.administrator("a1"));
                BridgeAdmin second = BridgeAdmin.signIn(sites, "b1")) {
            first.install();
            first.register(broker);
            first.create("orders", "activemq", "INBOUND", Map.of());
            second.awaitBridges("orders");
            second.upload(broker);
            sites.command("a1", "dr", "switchover", "--to=b", "--yes");
            first.await("orders", "state", "STANDBY");
            second.await("orders", "state", "RUNNING");

            second.api().post("/dr/unpair", Map.of());
            String plan =
                    BridgeAdmin.await(
                            () -> first.api().get("/dr/promote").toString(),
                            steps -> steps.contains("PROMOTE_COPY"));
            assertContains("STOP_BRIDGES", plan);
            first.api().post("/dr/promote", Map.of());
            first.await("orders", "state", "STOPPED");
            second.await("orders", "state", "RUNNING");
        }
    }

    private static TestCluster startSites() throws Exception {
        TestCluster sites =
                new TestCluster(
                                WARM,
                                new ClusterPlan(1, 1, ClusterPlan.SINGLE, Map.of(), SiteLayout.TWO))
                        .start();
        sites.setUpAdministrator();
        return sites;
    }
}
