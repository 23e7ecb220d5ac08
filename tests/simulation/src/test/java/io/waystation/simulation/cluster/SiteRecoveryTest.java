package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.MirrorSeed;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Tests linked sites under lag, partitions, mixed versions, strategy changes and unclean elections.
 */
class SiteRecoveryTest {
    private static final GroupName GROUP = LinkedSite.GROUP;

    @TempDir Path directory;

    @Test
    void writesSlowDownBeforeTheLagLimitAndTheAlarmIsRaised() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.configure("lag.bytesMax", 100_000);
            sites.configure("lag.action", "throttle");
            sites.start();
            sites.await(
                    "the first permit",
                    () -> sites.a.trySend("x".repeat(110_000)).code() == ResponseCode.SYSTEM_BUSY);
            sites.awaitMirrored();
            sites.b.stopLinks();
            sites.a.send("x".repeat(90_000), 1);

            long startNs = System.nanoTime();
            assertEquals(ResponseCode.SUCCESS, sites.a.trySend("slow").code());
            assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(750));
            sites.await("the alarm", () -> sites.a.alarms().contains("DR_LAG"));

            sites.b.startLinks();
            sites.a.send("x".repeat(20_000), 1);
            sites.awaitMirrored();
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void anOutdatedMirrorIsRefusedAndFollowsAfterItsUpgrade() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.b.features = ClusterFeatures.fixed(new FeatureLevel(5), null);
            sites.a.start();
            sites.b.start();
            sites.await(
                    "the refusal",
                    () -> sites.a.state().detail().toString().contains(FeatureLevel.WAYS_FORWARD));
            Map<Long, String> expected = sites.a.send("unharmed", 3);
            sites.await("the alarm", () -> sites.a.alarms().contains("DR_LINK"));

            sites.b.stop();
            sites.b.features = ClusterFeatures.latest();
            sites.b.start();
            assertTakesOver(sites, expected);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void slavesAndNameServersOfAnIsolatedPrimaryStopServing() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "sync", "single")) {
            sites.addWitness();
            sites.start();
            sites.a.send("before", 3);
            sites.awaitMirrored();
            sites.await(
                    "reads on all replicas",
                    () -> pullCodes(sites.a).equals(Set.of(ResponseCode.SUCCESS)));
            assertTrue(servesRoutes(sites.a));

            sites.cut("a", "b");
            sites.cut("a", "w");
            sites.b.send("promoted", 1);
            assertEquals(Set.of(ResponseCode.SERVICE_NOT_AVAILABLE), pullCodes(sites.a));
            sites.await("the name server to refuse", () -> !servesRoutes(sites.a));
            assertTrue(servesRoutes(sites.b));
            sites.await("the alarm", () -> sites.b.alarms().contains("DR_FAILOVER"));

            sites.heal();
            sites.await("routes", () -> servesRoutes(sites.a));
        }
    }

    @ParameterizedTest
    @CsvSource({"sync,raft", "raft,sync"})
    @Tag("full")
    @Tag("dr")
    void aSiteThatChangedItsStrategyIsSeededInPlace(String first, String second) throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", first)) {
            sites.start();
            sites.a.link().switchover(GROUP, "b");
            sites.b.controller.set(GroupOptions.STRATEGY, second);
            sites.await(
                    second,
                    () -> sites.b.controller.group().strategyEpoch().strategy().equals(second));
            Map<Long, String> expected = sites.b.send(second, 3);
            sites.awaitMirrored();
            sites.a.link().switchover(GROUP, "a");

            sites.a.link().reseed(GROUP, "b");
            expected.putAll(sites.a.send("while seeding", 3));
            assertTakesOver(sites, expected);
            sites.b
                    .replicas()
                    .forEach(replica ->
                            assertEquals(
                                    MirrorSeed.Phase.INSTALLED, replica.seed().progress().phase()));
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aMirrorFetchesWhatItsUncleanElectionLost() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "sync")) {
            sites.start();
            Map<Long, String> expected = sites.a.send("everywhere", 3);
            sites.awaitMirrored();
            NodeId behind = sites.b.nodes.getLast();
            sites.b.stop(behind);
            expected.putAll(sites.a.send("not on b3", 3));
            sites.awaitMirrored();
            sites.b.stop();

            sites.b.startBroker(behind);
            sites.await(
                    "the unclean election",
                    () -> {
                        sites.b.controller.permitUnclean(behind);
                        return behind.equals(sites.b.controller.group().master());
                    });
            sites.b.nodes.subList(0, 2).forEach(sites.b::startBroker);
            sites.b.startLinks();
            assertTakesOver(sites, expected);
            assertTrue(
                    sites.b.status().committed().position()
                            > sites.b.controller.group().reservedPositions().start());
        }
    }

    private static void assertTakesOver(TwoSites sites, Map<Long, String> expected)
            throws Exception {
        sites.awaitMirrored();
        sites.a.link().switchover(GROUP, "b");
        expected.putAll(sites.b.send("taken over", 3));
        sites.awaitMirrored();
        assertEquals(expected, sites.b.read());
    }

    private static Set<Integer> pullCodes(LinkedSite site) throws Exception {
        Set<Integer> codes = new HashSet<>();
        for (NodeId node : site.nodes) {
            try (RawClient client =
                    new RawClient(site.replica(node).status().orElseThrow().address())) {
                codes.add(client.tryPull(TwoSites.TOPIC));
            }
        }
        return codes;
    }

    private static boolean servesRoutes(LinkedSite site) throws Exception {
        try (RawClient client = new RawClient(site.nameServer.endpoint())) {
            return client.tryRoute(TwoSites.TOPIC) == ResponseCode.SUCCESS;
        } catch (ExecutionException disconnected) {
            return false;
        }
    }
}
