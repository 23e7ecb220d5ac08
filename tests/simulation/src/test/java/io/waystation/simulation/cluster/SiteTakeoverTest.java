package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Stream;

/** Tests that the last surviving site can become writable, regardless of its previous role. */
class SiteTakeoverTest {
    private static final GroupName GROUP = LinkedSite.GROUP;
    private static final GroupName ADDED = new GroupName("g2");

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"single", "sync"})
    @Tag("full")
    @Tag("dr")
    void anOldPrimaryReplacesItsLostSuccessorWithAWitness(String strategy) throws Exception {
        try (TwoSites sites = new TwoSites(directory, strategy, "single")) {
            sites.addWitness();
            sites.start();
            Map<Long, String> expected = sites.a.send("mirrored", 5);
            sites.awaitMirrored();
            sites.a.stop();
            Map<Long, String> onlyAtB = sites.b.send("only at b", 4);
            sites.b.stop();
            sites.a.configure("startupWaitMs", 0);
            sites.a.start();
            sites.await(
                    "the advice",
                    () -> sites.a.state().detail().toString().contains("failover --to a"));
            DisasterRecovery.FailoverPreview preview = sites.a.link().previewFailover(GROUP, "a");
            assertEquals(sites.a.status().committed().position(), preview.position());
            assertEquals(-1, preview.lostMessages());
            assertTrue(preview.detail().contains("lacks all that site b wrote"), preview.detail());

            assertTrue(sites.a.link().failover(GROUP, "a").changed());

            assertReplacesB(sites, expected, onlyAtB);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync", "async"})
    @Tag("full")
    @Tag("dr")
    void theFirstSendAfterAFailoverSucceedsDespiteASlowController(String strategy)
            throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", strategy)) {
            sites.start();
            sites.a.send("mirrored", 1);
            sites.awaitMirrored();
            sites.a.stop();
            sites.b.controller.delayPositionLimit(1_000);

            assertTrue(sites.b.link().failover(GROUP, "b").changed());

            RemotingCommand response = sites.b.trySend("promoted");
            assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void theMirrorWaitsForAnElectionAsLongAsThePrimarySiteNeeds() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.a.failureDetectionMs = 10_000;
            sites.addWitness();
            sites.start();
            sites.a.send("mirrored", 1);
            sites.awaitMirrored();

            // The site keeps responding, but stops renewing its lease, as it does without a master.
            long startNs = System.nanoTime();
            sites.a.isDiskStalled = true;
            sites.await("the failover", () -> sites.b.status().obstacle().isEmpty());

            Duration waited = Duration.ofNanos(System.nanoTime() - startNs);
            assertTrue(waited.toSeconds() >= 19, waited::toString);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void anOldPrimaryReplacesItsLostSuccessorWithoutAWitness() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            Map<Long, String> expected = sites.a.send("mirrored", 5);
            sites.awaitMirrored();
            sites.a.stop();
            sites.b.link().failover(GROUP, "b");
            Map<Long, String> onlyAtB = sites.b.send("only at b", 4);
            sites.b.stop();
            sites.a.start();
            sites.a.master();

            assertTrue(sites.a.link().failover(GROUP, "a").changed());

            assertReplacesB(sites, expected, onlyAtB);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void anOldPrimaryIsNotPromotedWhileItsSuccessorHoldsTheLease() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.addWitness();
            sites.start();
            sites.a.stop();
            sites.b.send("promoted", 1);
            sites.cut("a", "b");
            sites.a.start();
            sites.a.master();

            WaystationException refusal =
                    assertThrows(
                            WaystationException.class, () -> sites.a.link().failover(GROUP, "a"));

            assertTrue(refusal.getMessage().contains("lease has not expired"), refusal::toString);
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, sites.a.trySend("refused").code());
            assertEquals(ResponseCode.SUCCESS, sites.b.trySend("unharmed").code());
            assertTrue(sites.a.alarms().contains("DR_NO_PRIMARY"));
            assertTrue(
                    sites.a.state().detail().toString().contains("dr failover --to a"),
                    sites.a::toString);
        }
    }

    @Test
    void aCopyThatIsBeingReseededCanBePromoted() throws Exception {
        promoteWhileSeeding("single", false);
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aReplicatedCopyThatIsBeingReseededCanBePromotedWithAWitness() throws Exception {
        promoteWhileSeeding("raft", true);
    }

    private void promoteWhileSeeding(String strategy, boolean hasWitness) throws Exception {
        try (TwoSites sites = new TwoSites(directory, strategy, "single")) {
            if (hasWitness) {
                sites.addWitness();
            }
            sites.start();
            Map<Long, String> expected = sites.a.send("mirrored", 5);
            sites.awaitMirrored();
            sites.cut("a", "b");
            expected.putAll(sites.a.send("only at a", 2));
            sites.a.stop();
            sites.b.link().failover(GROUP, "b");
            Map<Long, String> onlyAtB = sites.b.send("only at b", 4);
            sites.heal();
            sites.a.configure("bandwidth.bytesPerSecond", 100);
            sites.a.start();
            sites.await("the seeding", () -> sites.a.status().role() == SiteRole.STALE);
            sites.b.stop();

            assertTrue(sites.a.link().failover(GROUP, "a").changed());

            sites.a.configure("bandwidth.bytesPerSecond", 0);
            assertReplacesB(sites, expected, onlyAtB);
        }
    }

    private static void assertReplacesB(
            TwoSites sites, Map<Long, String> expected, Map<Long, String> onlyAtB)
            throws Exception {
        RemotingCommand response = sites.a.trySend("promoted");
        assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
        Map<Long, String> read = sites.a.read();
        long offset = Collections.max(read.keySet());
        expected.put(offset, "promoted");
        assertEquals(expected, read);
        assertTrue(offset > Collections.max(onlyAtB.keySet()) + (1L << 43), "offsets are unique");
        assertFalse(sites.a.link().failover(GROUP, "a").changed());

        sites.b.start();
        sites.awaitMirrored();
        assertEquals(SiteRole.MIRROR, sites.b.status().role());
        assertEquals(onlyAtB.size(), sites.b.quarantined(sites.b.master()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    @Tag("dr")
    void aGroupThatTheSurvivingSiteCreatesIsWritableAndLaterMirrored(boolean hasWitness)
            throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            if (hasWitness) {
                sites.addWitness();
            }
            sites.start();
            sites.a.stop();
            sites.b.link().failover(GROUP, "b");

            SiteGroup added = sites.b.addGroup(ADDED);

            sites.await("a send to the new group", () -> send(added) == ResponseCode.SUCCESS);
            sites.a.start();
            SiteGroup mirror = sites.a.addGroup(ADDED);
            sites.await("the mirror", () -> isMirrored(added, mirror));
            assertEquals(SiteRole.MIRROR, mirror.status().orElseThrow().role());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aCutLinkAloneDoesNotMakeASiteThePrimaryOfANewGroup() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            sites.a.link().switchover(GROUP, "b");
            sites.cut("a", "b");

            assertStaysReadOnly(sites, sites.b.addGroup(ADDED));
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aRestartedSiteRemembersThatTheOtherHasReturned() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            sites.a.stop();
            sites.b.link().failover(GROUP, "b");
            sites.a.start();
            sites.awaitMirrored();
            sites.await("the record at b", () -> hasFollowedEpoch(directory.resolve("b1-votes")));
            sites.b.stop();
            sites.cut("a", "b");
            sites.b.configure("startupWaitMs", 0);
            sites.b.start();

            assertStaysReadOnly(sites, sites.b.addGroup(ADDED));
        }
    }

    /**
     * Tests a split brain: an operator fails over to the mirror site while the primary site is
     * still running but partitioned from it.
     */
    @Test
    @Tag("full")
    @Tag("dr")
    void aGroupThatBothSitesCreatedAndWroteKeepsBothLogs() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.a.configure("startupWaitMs", 0);
            sites.start();
            sites.cut("a", "b");
            String preview = sites.b.link().previewFailover(GROUP, "b").detail();
            sites.b.link().failover(GROUP, "b");
            SiteGroup atA = sites.a.addGroup(ADDED);
            SiteGroup atB = sites.b.addGroup(ADDED);
            sites.await("a send at a", () -> send(atA) == ResponseCode.SUCCESS);
            sites.await("a send at b", () -> send(atB) == ResponseCode.SUCCESS);

            sites.heal();

            sites.await(
                    "the alarm at both sites",
                    () -> hasSplitBrainAlarm(atA) && hasSplitBrainAlarm(atB));
            assertEquals("blocked", sites.b.link().status().getLast().state());
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, send(atA));
            sites.b.link().reseed(ADDED, "a");
            sites.await("the mirror", () -> isMirrored(atB, atA));
            sites.await("the end of the alarm", () -> !hasSplitBrainAlarm(atB));
            assertTrue(
                    sites.a.retained(sites.a.master()).toString().contains("g2.reseeded-1"),
                    "the log of site a is in its quarantine");
            assertTrue(preview.contains("both sites accept writes"), preview);
        }
    }

    private static boolean hasFollowedEpoch(Path votes) throws IOException {
        if (Files.notExists(votes)) {
            return false;
        }
        try (Stream<Path> files = Files.list(votes)) {
            return files.anyMatch(
                    file -> file.getFileName().toString().matches("followed[-0-9a-f]+"));
        }
    }

    private static boolean hasSplitBrainAlarm(SiteGroup replica) throws Exception {
        try (RawClient client = new RawClient(replica.status().orElseThrow().address())) {
            return client.alarms().stream()
                    .anyMatch(alarm ->
                            alarm.kind().equals("DR_SPLIT_BRAIN")
                                    && alarm.message().contains("dr reseed"));
        }
    }

    private static void assertStaysReadOnly(TwoSites sites, SiteGroup replica) {
        long endNs = System.nanoTime() + 3 * TwoSites.LEASE_NS;
        sites.await(
                "three leases without a write",
                () -> {
                    assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, send(replica));
                    return System.nanoTime() - endNs > 0;
                });
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aLostCopyIsNotMistakenForANewGroupWithAWitness() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.addWitness();
            sites.start();
            SiteGroup primary = sites.a.addGroup(ADDED);
            SiteGroup mirror = sites.b.addGroup(ADDED);
            sites.await("a send to the new group", () -> send(primary) == ResponseCode.SUCCESS);
            sites.await("the mirror", () -> isMirrored(primary, mirror));
            sites.a.link().switchover(GROUP, "b");
            // Restart site a's link while it is partitioned from site b. The restarted link has
            // never seen site b as the primary, so it does not take over.
            sites.a.stopLinks();
            sites.cut("a", "b");
            sites.a.startLinks();
            sites.b.stop();
            Files.move(directory.resolve("b1/g2"), directory.resolve("lost"));
            sites.b.start();

            SiteGroup empty = sites.b.addGroup(ADDED);

            sites.await(
                    "the refusal",
                    () ->
                            sites.b.link().status().stream()
                                    .map(link -> link.detail().toString())
                                    .anyMatch(detail -> detail.contains("The witness knows")));
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, send(empty));
            sites.await("a send at a", () -> send(primary) == ResponseCode.SUCCESS);
        }
    }

    private static boolean isMirrored(SiteGroup primary, SiteGroup mirror) {
        return primary.status()
                .map(status -> status.committed())
                .equals(mirror.status().map(status -> status.committed()));
    }

    private static int send(SiteGroup replica) throws Exception {
        try (RawClient client = new RawClient(replica.status().orElseThrow().address())) {
            return client.send(TwoSites.TOPIC, "message").code();
        }
    }
}
