package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests that two sites with default settings quarantine no acknowledged message by themselves. */
@Execution(ExecutionMode.CONCURRENT)
class SiteDefaultsTest {
    private static final GroupName GROUP = LinkedSite.GROUP;

    @TempDir Path directory;

    private TwoSites sites(String primaryStrategy) throws IOException {
        TwoSites sites = new TwoSites(directory, primaryStrategy, "single");
        sites.configure("startupWaitMs", "");
        return sites;
    }

    @Test
    void anAsynchronousMirrorWaitsForAnIsolatedPrimary() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.addWitnessOnly();
            sites.start();
            sites.cut("a", "b");
            Map<Long, String> acknowledged = sites.a.send("only at a", 4);
            sites.cut("a", "w");

            sites.await(
                    "the alarm, or a failover",
                    () ->
                            sites.b.status().role() != SiteRole.MIRROR
                                    || sites.b.alarms().contains("DR_NO_PRIMARY"));

            assertEquals(SiteRole.MIRROR, sites.b.status().role());
            for (String text : List.of(sites.b.state().detail().toString(), alarm(sites.b))) {
                assertTrue(text.contains("link is asynchronous"), text);
                assertTrue(text.contains("'waystation dr failover --to b --group g1'"), text);
            }
            sites.heal();
            sites.awaitMirrored();
            assertEquals(acknowledged, sites.a.read());
            String protection = sites.b.state().protection().detail().toString();
            assertTrue(protection.contains("dr set mode=sync"), protection);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void acceptingTheLossLetsAWaitingMirrorTakeOver() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.addWitnessOnly();
            sites.start();
            sites.a.stop();
            sites.await(
                    "the refusal",
                    () -> sites.b.state().detail().toString().contains("asynchronous"));

            sites.b.configure("failoverLoss", "accept");

            sites.b.send("promoted", 1);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void anUpgradedMirrorTakesOverUntilItsOperatorHasChosen() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.a.features = ClusterFeatures.fixed(FeatureLevel.BASE, null);
            sites.b.features = sites.a.features;
            sites.addWitnessOnly();
            sites.start();
            sites.a.stop();

            sites.b.send("promoted", 1);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aConvertedMirrorWaitsForItsOperator() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.a.features = ClusterFeatures.converted(5, null);
            sites.b.features = sites.a.features;
            sites.addWitnessOnly();
            sites.start();
            sites.a.stop();

            sites.await(
                    "the alarm, or a failover",
                    () ->
                            sites.b.status().role() != SiteRole.MIRROR
                                    || sites.b.alarms().contains("DR_NO_PRIMARY"));

            assertEquals(SiteRole.MIRROR, sites.b.status().role());
            assertTrue(alarm(sites.b).contains("link is asynchronous"), alarm(sites.b));
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aDegradedSynchronousLinkNamesTheFailoverEvenIfTheLossIsAccepted() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.configure("mode", "sync");
            sites.configure("failoverLoss", "accept");
            sites.addWitnessOnly();
            sites.start();
            sites.await("no loss", () -> sites.b.state().protection().isLossless());
            sites.cut("a", "b");
            sites.a.send("only at a", 1);
            sites.a.stop();

            sites.await("the alarm", () -> sites.b.alarms().contains("DR_NO_PRIMARY"));

            assertEquals(SiteRole.MIRROR, sites.b.status().role());
            for (String text : List.of(sites.b.state().detail().toString(), alarm(sites.b))) {
                assertTrue(text.contains("may have acknowledged writes"), text);
                assertTrue(text.contains("dr failover --to b"), text);
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aStalledPrimaryKeepsItsLeaseIfTheMirrorMayNotTakeOver() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.addWitnessOnly();
            sites.start();
            sites.a.isDiskStalled = true;

            long endNs = System.nanoTime() + 2 * TwoSites.LEASE_NS;
            sites.await(
                    "two leases",
                    () -> {
                        assertEquals("", sites.a.status().obstacle());
                        return System.nanoTime() - endNs > 0;
                    });
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aFormerPrimaryWaitsForItsSuccessor() throws Exception {
        try (TwoSites sites = sites("sync")) {
            sites.start();
            sites.a.stop();
            sites.b.link().failover(GROUP, "b");
            sites.cut("a", "b");
            sites.a.start();

            assertRefusesSendsFor(sites, Duration.ofSeconds(35));

            sites.heal();
            sites.awaitMirrored();
            assertEquals(0, sites.a.quarantined(sites.a.master()));
        }
    }

    @Test
    void aRestartedPrimaryNamesTheCommandThatEndsItsWait() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.start();
            Map<Long, String> expected = sites.a.send("before", 2);
            sites.b.stop();
            sites.a.stop();
            sites.a.start();

            sites.await("the alarm", () -> sites.a.alarms().contains("DR_NO_PRIMARY"));

            for (String text : List.of(sites.a.state().detail().toString(), alarm(sites.a))) {
                assertTrue(text.contains("until it knows that site b has not taken over"), text);
                assertTrue(text.contains("'waystation dr failover --to a --group g1'"), text);
            }
            sites.a.link().failover(GROUP, "a");
            expected.putAll(sites.a.send("after", 2));
            sites.b.start();
            sites.awaitMirrored();
            assertEquals(expected, sites.a.read());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void theWitnessEndsTheWaitOfARestartedPrimary() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.addWitnessOnly();
            sites.start();
            sites.b.stop();
            sites.a.stop();
            sites.a.start();

            sites.a.send("with a lease", 1);

            assertEquals(1, sites.a.status().epoch().number());
        }
    }

    @Test
    void theNodesOfARunningSiteRestartInTurnWithoutTheMirror() throws Exception {
        try (TwoSites sites = sites("sync")) {
            sites.start();
            sites.b.stop();

            for (NodeId node : sites.a.nodes) {
                sites.a.stop(node);
                sites.a.startBroker(node);
                sites.a.startLink(node);
                sites.await(
                        "the end of the wait of " + node,
                        () ->
                                sites.a
                                        .replica(node)
                                        .status()
                                        .filter(status -> status.obstacle().isEmpty())
                                        .isPresent());
                sites.a.send("after the restart of " + node, 1);
            }

            assertEquals(1, sites.a.status().epoch().number());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aNodeThatOutlivedItsSiteDoesNotEndTheWait() throws Exception {
        try (TwoSites sites = sites("raft")) {
            sites.start();
            NodeId master = sites.a.master();
            NodeId survivor =
                    sites.a.nodes.stream()
                            .filter(node -> !node.equals(master))
                            .findFirst()
                            .orElseThrow();
            List<NodeId> lost =
                    sites.a.nodes.stream().filter(node -> !node.equals(survivor)).toList();
            sites.cut("a", "b");
            lost.forEach(sites.a::stop);
            sites.b.link().failover(GROUP, "b");
            sites.await(
                    "the survivor's doubt",
                    () -> !sites.a.replica(survivor).status().orElseThrow().obstacle().isEmpty());

            lost.forEach(sites.a::startBroker);
            lost.forEach(sites.a::startLink);

            assertRefusesSendsFor(sites, Duration.ofSeconds(5));
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aRunningPrimaryWritesANewGroupWithoutTheMirror() throws Exception {
        try (TwoSites sites = sites("single")) {
            sites.start();
            sites.b.stop();

            SiteGroup added = sites.a.addGroup(new GroupName("g2"));

            sites.await(
                    "the new group",
                    () -> added.status().filter(status -> status.obstacle().isEmpty()).isPresent());
        }
    }

    private static void assertRefusesSendsFor(TwoSites sites, Duration time) {
        sites.a.master();
        long endNs = System.nanoTime() + time.toNanos();
        sites.await(
                time + " without a write",
                () -> {
                    assertEquals(
                            ResponseCode.SERVICE_NOT_AVAILABLE, sites.a.trySend("stale").code());
                    return System.nanoTime() - endNs > 0;
                });
    }

    private static String alarm(LinkedSite site) throws Exception {
        try (RawClient client = new RawClient(site.status().address())) {
            return client.alarms().stream()
                    .filter(alarm -> alarm.kind().equals("DR_NO_PRIMARY"))
                    .findFirst()
                    .orElseThrow()
                    .message();
        }
    }
}
