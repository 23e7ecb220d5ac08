package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tests a linked site that restarts with an older state, from a backup or from rolled-back disks.
 */
class SiteRestoreTest {
    private static final GroupName GROUP = LinkedSite.GROUP;
    private static final long GAP = 1L << 44;

    @TempDir Path directory;

    @Test
    void quarantinesWritesOfRestoredPrimaryBeforeFinalization() throws Exception {
        quarantinesWritesOfRestoredPrimary(0);
    }

    @ParameterizedTest
    @ValueSource(longs = GAP)
    @Tag("full")
    @Tag("dr")
    void quarantinesWritesOfRestoredPrimary(long gap) throws Exception {
        try (TwoSites sites = start("single", "single")) {
            Map<Long, String> expected = sites.a.send("backed up", 5);
            Backup backup = sites.a.backUp("backup");
            expected.putAll(sites.a.send("first", 20));
            sites.awaitMirrored();

            sites.a.stop();
            sites.a.restore(backup, gap);
            sites.a.start();

            assertFailoverKeepsBothHistories(sites, expected);
        }
    }

    /**
     * A restart breaks the pooled connections. If the next poll failed on one, a failover would use
     * the report from before the restore, and reuse the restored primary's positions.
     */
    @Test
    @Tag("full")
    @Tag("dr")
    void aBrokenPooledConnectionDoesNotHideANodesReport() throws Exception {
        try (TwoSites sites = start("single", "single")) {
            // The primary's polls are the only traffic in this direction.
            sites.cutConnections("a", "b");
            sites.heal();

            DisasterRecovery.LinkState _ = sites.a.state();

            assertEquals(
                    List.of(),
                    sites.a.link().nodes().stream().filter(node -> !node.reachable()).toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"single,sync", "raft,single"})
    @Tag("full")
    @Tag("dr")
    void quarantinesWritesOfRolledBackPrimary(String atA, String atB) throws Exception {
        try (TwoSites sites = start(atA, atB)) {
            Map<Long, String> expected = sites.a.send("copied", 5);
            sites.awaitMirrored();
            sites.a.stop();
            for (NodeId node : sites.a.nodes) {
                copy(directory.resolve(node.value()), directory.resolve(node + "-copy"));
            }
            sites.a.start();
            expected.putAll(sites.a.send("first", 20));
            sites.awaitMirrored();

            sites.a.stop();
            for (NodeId node : sites.a.nodes) {
                Files.move(directory.resolve(node.value()), directory.resolve(node + "-lost"));
                Files.move(directory.resolve(node + "-copy"), directory.resolve(node.value()));
            }
            sites.a.start();

            assertFailoverKeepsBothHistories(sites, expected);
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aMirrorThatHasNotNoticedARestoreIsNotShownAsMirroring() throws Exception {
        try (TwoSites sites = start("single", "single")) {
            Backup backup = sites.a.backUp("backup");
            sites.a.send("only at the mirror", 5);
            sites.awaitMirrored();
            sites.a.stop();
            sites.cutConnections("b", "a");
            sites.await(
                    "the mirror to be idle",
                    () -> sites.b.state().detail().toString().startsWith("Site a"));

            sites.a.restore(backup, 0);
            sites.a.start();
            sites.a.send("only at the primary", 1);

            assertEquals("disconnected", sites.a.state().state());
            assertEquals(DisasterRecovery.Lag.UNKNOWN, sites.a.state().lag());
        }
    }

    /**
     * Sends to the restored primary, fails over, and asserts that neither site's messages are lost.
     * The new messages have the same length as the lost messages, so the records of both logs end
     * at the same positions.
     */
    private static void assertFailoverKeepsBothHistories(TwoSites sites, Map<Long, String> expected)
            throws Exception {
        Map<Long, String> second = sites.a.send("again", 30);
        sites.await("the advice", () -> sites.b.state().detail().toString().contains("fail over"));
        sites.a.stop();
        sites.await(
                "the loss of the primary",
                () -> {
                    DisasterRecovery.LinkState link = sites.b.state();
                    assertEquals(DisasterRecovery.Lag.UNKNOWN, link.lag(), link::toString);
                    return link.state().equals("disconnected");
                });
        assertEquals(-1, sites.b.link().previewFailover(GROUP, "b").lostMessages());
        sites.b.link().failover(GROUP, "b");
        Map<Long, String> later = sites.b.send("later", 1);
        expected.putAll(later);
        sites.a.start();
        sites.awaitMirrored();

        assertEquals(expected, sites.b.read());
        for (NodeId node : sites.a.nodes) {
            assertEquals(30, sites.a.quarantined(node));
            assertEquals(List.of(), sites.a.retained(node), "the rest is proven to be at b");
        }
        assertTrue(Collections.min(later.keySet()) > Collections.max(second.keySet()) + GAP / 2);
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aFormerMasterOfTheMirrorReportsNoDivergenceAfterAReseed() throws Exception {
        try (TwoSites sites = start("single", "sync")) {
            Backup backup = sites.a.backUp("backup");
            sites.a.send("undone", 5);
            sites.awaitMirrored();
            sites.a.stop();
            sites.a.restore(backup, 0);
            sites.a.start();
            Map<Long, String> expected = sites.a.send("again", 10);
            sites.await(
                    "the advice", () -> sites.b.state().detail().toString().contains("fail over"));
            NodeId former = sites.b.master();
            NodeId next =
                    sites.b.nodes.stream()
                            .filter(node -> !node.equals(former))
                            .findFirst()
                            .orElseThrow();
            sites.b.controller.handOver(next);
            sites.await("the handover", () -> sites.b.master().equals(next));

            sites.a.link().reseed(GROUP, "b");

            sites.awaitMirrored();
            assertEquals("mirroring", sites.a.state().state());
            assertEquals(expected, sites.a.read());
        }
    }

    @Test
    void aRestoreFromBeforeTwoSwitchoversIsKeptByAReseed() throws Exception {
        aRestoreFromAnEarlierEpochIsKeptByAReseed(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = true)
    @Tag("full")
    @Tag("dr")
    void aRestoreFromAnEarlierEpochIsKeptByAReseed(boolean hasWitness) throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            if (hasWitness) {
                sites.addWitness();
            }
            sites.start();
            Map<Long, String> expected = sites.a.send("backed up", 5);
            Backup backup = sites.a.backUp("backup");
            sites.a.link().switchover(GROUP, "b");
            Map<Long, String> undone = sites.b.send("undone", 3);
            sites.a.link().switchover(GROUP, "a");
            sites.awaitMirrored();

            sites.b.stop();
            sites.a.stop();
            sites.a.restore(backup, 0);
            sites.a.start();
            sites.b.start();
            sites.await("the fence", () -> sites.a.status().role() == SiteRole.FENCED);
            sites.await("the link", () -> sites.a.state().state().equals("blocked"));
            String advice = sites.a.state().detail().toString();
            sites.a.link().reseed(GROUP, "b");

            assertTrue(advice.contains("dr failover --to a"), advice);
            assertEquals(ResponseCode.SUCCESS, sites.a.trySend("writable").code());
            sites.awaitMirrored();
            Map<Long, String> read = sites.a.read();
            assertTrue(Collections.max(read.keySet()) > Collections.max(undone.keySet()));
            expected.put(Collections.max(read.keySet()), "writable");
            assertEquals(expected, read);
            assertEquals(undone.size(), sites.b.quarantined(sites.b.master()));
            sites.a.link().switchover(GROUP, "b");
            assertEquals(expected, sites.b.read());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aBackupFromBeforeTheLinkDoesNotWriteBesideAPromotedMirror() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            SiteConfiguration linked = sites.a.configuration;
            sites.a.configure(_ -> SiteConfiguration.NONE);
            sites.a.startBrokers();
            sites.a.send("before the link", 3);
            Backup backup = sites.a.backUp("backup");
            sites.a.stop();
            sites.a.configure(_ -> linked);
            sites.addWitness();
            sites.start();
            sites.a.stop();
            sites.b.send("promoted", 1);

            sites.cut("a", "b");
            sites.a.restore(backup, 0);
            sites.a.configure("startupWaitMs", 0);
            sites.a.start();
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, sites.a.trySend("split").code());

            sites.b.stop();
            sites.a.link().failover(GROUP, "a");
            assertEquals(ResponseCode.SUCCESS, sites.a.trySend("promoted").code());
            sites.heal();
            sites.b.start();
            sites.awaitMirrored();
            assertEquals(1, sites.b.quarantined(sites.b.master()));
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aDivergedMirrorDoesNotTakeOverAutomatically() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.addWitness();
            sites.start();
            Backup backup = sites.a.backUp("backup");
            sites.a.send("undone", 5);
            sites.awaitMirrored();
            sites.b.stop();
            sites.a.stop();
            sites.a.restore(backup, 0);
            sites.a.start();
            sites.b.start();
            sites.await(
                    "the advice", () -> sites.b.state().detail().toString().contains("fail over"));

            sites.a.stop();
            sites.await("the alarm", () -> sites.b.alarms().contains("DR_NO_PRIMARY"));

            assertEquals(SiteRole.MIRROR, sites.b.status().role());
            assertTrue(sites.b.link().failover(GROUP, "b").changed());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aSiteThatIsRestoredAfterAFailoverBecomesTheMirror() throws Exception {
        try (TwoSites sites = start("single", "single")) {
            Map<Long, String> expected = sites.a.send("backed up", 5);
            Backup backup = sites.a.backUp("backup");
            expected.putAll(sites.a.send("mirrored", 5));
            sites.awaitMirrored();
            sites.a.stop();
            sites.b.link().failover(GROUP, "b");

            sites.a.restore(backup, 0);
            sites.a.start();
            sites.awaitMirrored();

            sites.a.link().switchover(GROUP, "a");
            assertEquals(expected, sites.a.read());
            assertEquals(List.of(), sites.a.retained(sites.a.master()));
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aTailThatExceedsTheQuarantineLimitIsRetainedWithItsStore() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.a.quarantineBytesMax = 1_000;
            sites.start();
            sites.a.stopLinks();
            sites.b.link().failover(GROUP, "b");
            sites.a.send("only at a", 20);

            sites.a.startLinks();
            sites.awaitMirrored();

            assertEquals(0, sites.a.quarantined(sites.a.master()));
            assertEquals(1, sites.a.retained(sites.a.master()).size());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void reseedDemotesOneOfTwoPrimariesWithUnrelatedLogs() throws Exception {
        try (TwoSites sites = start("single", "single")) {
            Map<Long, String> expected = sites.a.send("kept", 3);
            sites.awaitMirrored();
            sites.b.stop();
            sites.a.stop();
            Files.move(directory.resolve("a1"), directory.resolve("lost"));
            sites.a.start();
            sites.a.master();
            sites.a.link().failover(GROUP, "a");
            sites.a.send("in a new log", 2);
            sites.b.start();
            sites.b.master();
            sites.b.link().failover(GROUP, "b");
            sites.await(
                    "the advice",
                    () -> sites.a.state().detail().toString().contains("reseed --site a"));

            sites.a.link().reseed(GROUP, "a");
            sites.awaitMirrored();

            assertEquals(expected, sites.b.read());
            assertEquals(1, sites.a.retained(sites.a.master()).size());
        }
    }

    @Test
    @Tag("full")
    @Tag("dr")
    void aStoreIsRetainedIfThePrimaryIsRestoredWhileItIsSeeded() throws Exception {
        try (TwoSites sites = start("single", "single")) {
            sites.a.send("backed up", 5);
            Backup backup = sites.a.backUp("backup");
            sites.a.send("only in the mirror's old store", 5);
            sites.awaitMirrored();
            sites.b.stopLinks();
            SiteStatus mirror = sites.b.status();
            sites.b
                    .replica(sites.b.master())
                    .authority()
                    .invalidate(mirror.epoch(), mirror.committed().position())
                    .get();

            sites.a.stop();
            sites.a.restore(backup, 0);
            sites.a.start();
            sites.b.startLinks();
            sites.awaitMirrored();

            assertEquals(1, sites.b.retained(sites.b.master()).size());
        }
    }

    private TwoSites start(String atA, String atB) throws IOException {
        TwoSites sites = new TwoSites(directory, atA, atB);
        sites.start();
        return sites;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
