package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.Waystation;
import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.drill.PlannedLoad;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.CommandLine.Outcome;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.time.Duration;
import java.util.Map;

/**
 * Upgrades two linked sites from the last release and finalizes the upgrade while a producer sends.
 * The test covers both mixed configurations: a new primary with an old mirror, and an old primary
 * with a new mirror. No send may fail and no message may be lost.
 */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class SiteUpgradeTest {
    private static final String REFUSE = "--choose=dr.failoverLoss=refuse";

    /** Release 1.2.0 fails over automatically even over an asynchronous link. */
    @Test
    @Tag("full")
    @Tag("upgrade")
    void sitesWithAWitnessFailOverAsBeforeUntilTheirOperatorHasChosen() throws Exception {
        ClusterPlan plan =
                new ClusterPlan(1, 1, ClusterPlan.SINGLE, Map.of(), SiteLayout.TWO_AND_WITNESS);
        try (Deployment nodes =
                new Deployment(
                        Released.SIXTH.installed(), plan, ServerKind.WAYSTATION.newDirectory())) {
            nodes.start();
            try (PlannedLoad load = new PlannedLoad(nodes.cluster().nameServers(), "Load")) {
                load.awaitMore();
                assertAsks(nodes.attempt("b1", "cluster", "upgrade", "--dry-run"));
                nodes.install("w", Release.CURRENT);
                nodes.install("b1", Release.CURRENT);
                Outcome early = nodes.attempt("b1", nodes.finalization("b1", REFUSE));
                assertTrue(
                        early.err().contains("Site a does not run this release yet"),
                        early::toString);
                // A restart of the primary could cause a failover, which loses the mirror's lag.
                switchOver(nodes, "b", load);
                nodes.install("a1", Release.CURRENT);
                switchOver(nodes, "a", load);
                load.check();
            }
            int stored = stored(nodes);
            nodes.awaitMirroring();
            nodes.cluster().kill("a1");
            Deployment.eventually()
                    .until(() -> link(nodes, "b1").path("primary").asText(), "b"::equals);
            nodes.awaitMirroring();

            assertAsks(nodes.attempt("a1", "cluster", "finalize-upgrade", "--dry-run"));
            assertAsks(nodes.attempt("a1", "cluster", "finalize-upgrade"));
            assertEquals(Released.SIXTH.level(), nodes.featureLevel("a1"));
            nodes.runAt("a1", nodes.finalization("a1", REFUSE));
            nodes.finalizeUpgrade("b1");
            nodes.finalizeUpgrade("w");

            nodes.cluster().kill("b1");
            Deployment.eventually()
                    .until(
                            () -> link(nodes, "a1").path("detail").asText(),
                            detail -> detail.contains("its link is asynchronous"));
            nodes.runAt("a1", "dr", "failover", "--to", "a", "--yes");

            // The former default would delete the unread messages after three days.
            nodes.cluster().stop();
            nodes.startWithClockOffset(Duration.ofDays(4));
            nodes.runAt("a1", "retention", "resume", Deployment.GROUP, "--yes");
            nodes.applyRetention();
            assertEquals(stored, stored(nodes));
            nodes.runAt("a1", "retention", "set", "Load", "--age=72h", "--yes");
            Deployment.eventually()
                    .until(() -> {
                        nodes.applyRetention();
                        return stored(nodes) == 0;
                    });
            nodes.assertNothingWasUndecodable();
        }
    }

    private static void assertAsks(Outcome outcome) {
        assertTrue(
                outcome.err().contains("--choose dr.failoverLoss=refuse|accept"),
                outcome::toString);
    }

    private static JsonNode link(Deployment nodes, String node) throws Exception {
        return TestCluster.JSON.readTree(nodes.runAt(node, "dr", "status", "--json")).path(0);
    }

    private static int stored(Deployment nodes) {
        try (Waystation client = nodes.connect()) {
            return PlannedLoad.stored(client, "Load").size();
        }
    }

    @Test
    @Tag("full")
    @Tag("upgrade")
    void mirrorFirstThenPrimary() throws Exception {
        Release previous = Released.LATEST.installed();
        try (Deployment nodes =
                        Deployment.ofTwoSites(
                                previous, "sync", ServerKind.WAYSTATION.newDirectory());
                ConsoleApi api = nodes.api()) {
            nodes.start();
            api.createUsers();
            nodes.makeLinkSynchronous();
            try (Waystation client = nodes.connect();
                    PlannedLoad load = new PlannedLoad(nodes.cluster().nameServers(), "Load")) {
                SampleData data = SampleData.write(client, "Old", Duration.ofSeconds(30));
                JmsData jms = new JmsData(nodes, previous, "Old");
                jms.write(api);

                nodes.install("b1", Release.CURRENT);
                switchOver(nodes, "b", load);
                // Downgrade site b. The records that the new release wrote while b was the primary
                // must not prevent this.
                nodes.install("b1", previous);
                nodes.install("a1", Release.CURRENT);
                switchOver(nodes, "a", load);
                nodes.install("b1", Release.CURRENT);

                for (String node : new String[] {"b1", "a1"}) {
                    assertEquals(Released.LATEST.level(), nodes.featureLevel(node));
                    nodes.finalizeUpgrade(node);
                    assertEquals(FeatureLevel.LATEST.number(), nodes.featureLevel(node));
                    load.awaitMore();
                    nodes.awaitMirroring();
                }
                switchOver(nodes, "b", load);
                load.check();
                data.verify(client);
                api.signIn();
                jms.verify(api);
            }
            nodes.assertNothingWasUndecodable();
            for (String node : nodes.nodes()) {
                assertEquals("[]", nodes.queryAt(node, "quarantine", "list", "--json").strip());
            }
        }
    }

    private static void switchOver(Deployment nodes, String site, PlannedLoad load)
            throws Exception {
        load.awaitMore();
        nodes.switchOver(site);
        load.awaitMore();
    }
}
