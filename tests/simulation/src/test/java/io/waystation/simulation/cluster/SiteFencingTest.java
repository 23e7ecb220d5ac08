package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Tests write fencing in a two-site disaster recovery setup. Covers how the broker and the
 * inter-site link block writes, refuse unsafe operations, and recover afterwards.
 */
@Execution(ExecutionMode.CONCURRENT)
class SiteFencingTest {
    private static final GroupName GROUP = LinkedSite.GROUP;

    private TwoSites sites;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        sites = new TwoSites(directory, "single", "single");
    }

    @AfterEach
    void close() throws IOException {
        sites.close();
    }

    @Test
    void aMirrorStaysFencedWithoutThePluginAndWithoutItsSettings() throws Exception {
        sites.start();
        sites.a.send("mirrored", 3);
        sites.awaitMirrored();
        assertRefused("is running at site a", () -> sites.b.link().failover(GROUP, "b"));
        assertRefused("Unknown site 'c'", () -> sites.b.link().switchover(GROUP, "c"));
        assertRefused("is not the primary", () -> sites.b.link().reseed(GROUP, "a"));
        sites.b.stop();
        sites.b.configure(_ -> SiteConfiguration.NONE);
        sites.b.startBrokers();
        assertSendRefused(sites.b, "primary is site a");
        assertEquals(sites.a.status().committed(), sites.b.status().committed());
        assertRefused("no reachable master", () -> sites.a.link().switchover(GROUP, "b"));
        assertEquals(ResponseCode.SUCCESS, sites.a.trySend("unharmed").code());
    }

    @Test
    void aGroupOutsideTheLinkIsWritableAtTheMirrorSite() throws Exception {
        sites.b.configure("groups", "another");
        sites.b.configure("witness", "127.0.0.1:1");
        sites.b.startBrokers();
        assertEquals(sites.b.send("local", 2), sites.b.read());
    }

    @Test
    void anOutdatedPrimaryIsRefusedAndSeedsTheMirrorAfterItsUpgrade() throws Exception {
        sites.a.features = ClusterFeatures.fixed(new FeatureLevel(5), null);
        sites.a.start();
        sites.b.start();
        Map<Long, String> expected = sites.a.send("old", 10);
        sites.await(
                "the refusal",
                () -> sites.b.state().detail().toString().contains(FeatureLevel.WAYS_FORWARD));
        assertRefused("no usable copy", () -> sites.b.link().failover(GROUP, "b"));

        sites.a.stop();
        sites.a.features = ClusterFeatures.latest();
        sites.a.start();
        sites.awaitMirrored();
        sites.a.link().switchover(GROUP, "b");
        assertEquals(expected, sites.b.read());
    }

    @Test
    void unrelatedLogIsReplacedOnlyByReseedAndIsRetained() throws Exception {
        SiteConfiguration linked = sites.b.configuration;
        sites.b.configure(_ -> SiteConfiguration.NONE);
        sites.b.startBrokers();
        sites.b.send("unrelated", 3);
        sites.b.stop();
        sites.b.configure(_ -> linked);
        sites.a.start();
        sites.b.start();
        sites.a.send("primary", 3);
        sites.await(
                "the refusal",
                () -> sites.a.state().detail().toString().contains("unrelated logs"));
        sites.a.link().reseed(GROUP, "b");
        sites.awaitMirrored();
        Path kept = sites.b.retained(sites.b.master()).getFirst().directory();
        assertEquals(sites.directory.resolve("b1/g1.reseeded-1"), kept);
        assertTrue(Files.exists(kept.resolve("segments")));
    }

    @Test
    void aPrimaryThatLostItsDiskDoesNotOverwriteTheMirror() throws Exception {
        sites.start();
        Map<Long, String> expected = sites.a.send("mirrored", 3);
        sites.awaitMirrored();
        sites.a.stop();
        Files.move(sites.directory.resolve("a1"), sites.directory.resolve("lost"));
        sites.a.start();
        sites.await("the fence", () -> sites.a.status().role() == SiteRole.FENCED);
        assertSendRefused(sites.a, "fenced");
        sites.a.link().failover(GROUP, "b");
        sites.awaitMirrored();
        assertEquals(expected, sites.b.read());
    }

    @Test
    void seedingResumesAfterACrashBetweenItsRenames() throws Exception {
        sites.start();
        sites.b.stopLinks();
        Map<Long, String> expected = sites.a.send("seeded", 3);
        SiteGroup mirror = sites.b.replica(sites.b.master());
        mirror.authority().invalidate(sites.a.status().epoch(), -1).get();
        mirror.seed().begin();
        Files.move(
                sites.a.replica(sites.a.master()).source().createSnapshot(),
                mirror.seed().directory(),
                StandardCopyOption.REPLACE_EXISTING);
        mirror.seed().stage(7);
        mirror.seed().retire();
        sites.b.stop();
        assertEquals(
                "1 RETIRED 7 1 true\n", Files.readString(sites.directory.resolve("b1/g1.dr/seed")));
        Files.move(
                sites.directory.resolve("b1/g1"), sites.directory.resolve("b1/g1.dr/replaced-7"));
        sites.b.start();
        sites.awaitMirrored();
        sites.a.link().switchover(GROUP, "b");
        assertEquals(expected, sites.b.read());
    }

    @Test
    void writesAreRefusedAtTheLagLimitUntilTheLinkResumes() throws Exception {
        sites.configure("lag.bytesMax", 50_000);
        sites.configure("lag.action", "refuse");
        sites.start();
        sites.await(
                "the first measurement",
                () -> sites.a.trySend("x".repeat(60_000)).code() == ResponseCode.SYSTEM_BUSY);
        sites.awaitMirrored();
        sites.cut("a", "b");
        sites.await(
                "a refusal",
                () ->
                        String.valueOf(sites.a.trySend("x".repeat(10_000)).remark())
                                .contains("dr.lag.bytesMax"));
        assertTrue(
                sites.a.status().committed().bytes() - sites.b.status().committed().bytes()
                        <= 50_000);
        sites.heal();
        sites.a.send("x".repeat(10_000), 6);
        sites.awaitMirrored();
    }

    @Test
    void theBandwidthLimitCountsCompressedBytes() {
        sites.configure("bandwidth.bytesPerSecond", 20_000);
        sites.start();
        // Without compression, mirroring these messages would exceed the test timeout.
        sites.a.send("x".repeat(500_000), 10);
        sites.awaitMirrored();
        long startNs = System.nanoTime();
        Random random = new Random(1);
        for (int i = 0; i < 6; i++) {
            byte[] noise = new byte[10_000];
            random.nextBytes(noise);
            sites.a.send(Base64.getEncoder().encodeToString(noise), 1);
        }
        sites.awaitMirrored();
        assertTrue(System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(2));
    }

    @Test
    void aRunningPrimaryIsFencedWhenItLearnsOfAFailover() throws Exception {
        sites.start();
        sites.a.stopLinks();
        sites.b.link().failover(GROUP, "b");
        sites.a.send("without a witness", 2);
        sites.a.startLinks();
        sites.awaitMirrored();
        assertSendRefused(sites.a, "primary is site b");
        assertEquals(2, sites.a.quarantined(sites.a.master()));
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aWitnessAllowsAFailoverOnlyAfterThePrimaryHasLostBothVotes() throws Exception {
        sites.addWitness();
        sites.start();
        for (String lostPeer : List.of("b", "w")) {
            sites.cut("a", lostPeer);
            long untilNs = System.nanoTime() + 2 * TwoSites.LEASE_NS;
            sites.await(
                    "two leases",
                    () -> !sites.a.send("cut", 1).isEmpty() && System.nanoTime() - untilNs > 0);
            sites.heal();
            sites.awaitMirrored();
            assertEquals(1, sites.b.status().epoch().number());
        }
        sites.cut("a", "b");
        sites.a.send("lost", 4);
        sites.cut("a", "w");
        sites.b.send("promoted", 1);
        assertSendRefused(sites.a, "no lease");
        assertTrue(
                assertThrows(AssertionError.class, sites.a::read)
                        .getMessage()
                        .contains("SERVICE_NOT_AVAILABLE"));
        sites.heal();
        sites.awaitMirrored();
        assertEquals(4, sites.a.quarantined(sites.a.master()));
        sites.a.link().switchover(GROUP, "a");
        assertEquals(ResponseCode.SUCCESS, sites.a.trySend("back").code());
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aMirrorWithinTheLimitTakesOverFromAPrimaryThatHasNotSeenIt() throws Exception {
        sites.addWitness();
        sites.start();
        sites.cut("b", "w");
        sites.cut("a", "b");
        sites.a.send("lost", 1);
        sites.a.stop();
        sites.a.configure("startupWaitMs", 0);
        sites.a.start();
        sites.a.send("lost after the restart", 1);
        sites.a.stop();
        sites.heal();

        sites.b.send("promoted", 1);
        assertEquals(2, sites.b.status().epoch().number());
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aMirrorBeyondTheLimitIsPromotedOnlyByAnOperator() throws Exception {
        sites.configure("lag.bytesMax", 50_000);
        sites.addWitness();
        sites.start();
        sites.cut("a", "b");
        sites.a.send("x".repeat(10_000), 10);
        sites.a.stop();
        sites.heal();
        sites.await(
                "the denial",
                () -> sites.b.state().detail().toString().contains("dr.lag.bytesMax"));
        assertSendRefused(sites.b, "primary is site a");
        sites.b.link().failover(GROUP, "b");
        assertEquals(ResponseCode.SUCCESS, sites.b.trySend("promoted").code());
    }

    /**
     * The restarted primary cannot reach the mirror or the witness, so the mirror takes over after
     * one lease period.
     */
    @Test
    @Tag("full")
    @Tag("dr")
    void aReturningPrimaryHasOneLeasePeriodToGetItsLease() throws Exception {
        sites.configure("lag.bytesMax", 50_000);
        sites.addWitness();
        sites.start();
        sites.cut("a", "b");
        Map<Long, String> expected = sites.a.send("x".repeat(10_000), 10);
        sites.a.stopLinks();
        sites.heal();
        sites.await(
                "the denial",
                () -> sites.b.state().detail().toString().contains("dr.lag.bytesMax"));
        sites.cutConnections("a", "b");
        sites.cutConnections("a", "w");

        long returnedNs = System.nanoTime();
        sites.a.startLinks();
        sites.await("the failover", () -> sites.b.status().role() == SiteRole.PRIMARY);

        assertTrue(System.nanoTime() - returnedNs >= TwoSites.LEASE_NS, "The mirror did not wait");
        sites.await("the new primary's lease", () -> sites.b.status().obstacle().isEmpty());
        assertEquals(expected, sites.b.read());
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aStalledPrimaryKeepsItsLeaseWhileTheMirrorIsStalledToo() throws Exception {
        sites.addWitness();
        sites.start();
        Map<Long, String> expected = sites.a.send("mirrored", 3);
        sites.awaitMirrored();
        sites.b.isDiskStalled = true;
        sites.await(
                "the report", () -> sites.a.state().detail().toString().contains("b1 has stalled"));

        sites.a.isDiskStalled = true;
        sites.await("the alarm after three leases", () -> sites.a.alarms().contains("DR_LINK"));
        assertEquals(SiteRole.PRIMARY, sites.a.status().role());

        sites.b.isDiskStalled = false;
        sites.await("the failover", () -> sites.b.status().obstacle().isEmpty());
        assertEquals(expected, sites.b.read());
    }

    private static void assertSendRefused(LinkedSite site, String reason) throws Exception {
        RemotingCommand response = site.trySend("refused");
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, response.code());
        assertTrue(response.remark().contains(reason), response.remark());
    }

    private static void assertRefused(String reason, Runnable procedure) {
        String message = assertThrows(WaystationException.class, procedure::run).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
