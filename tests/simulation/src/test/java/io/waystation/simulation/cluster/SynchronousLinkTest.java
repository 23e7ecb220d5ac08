package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drlink.lease.Ballot;
import io.waystation.drlink.lease.Vote;
import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.NodeId;
import io.waystation.store.lmdb.backup.Backup;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The synchronous mode between two sites: its states, its status, and failovers. */
@Tag("dr")
@Tag("full")
class SynchronousLinkTest {
    @TempDir private Path directory;

    @Test
    void anIsolatedPrimaryIsReplacedWithoutLossAndItsSuccessorContinuesAlone() throws Exception {
        try (TwoSites sites = start("single", "refuse", true)) {
            Map<Long, String> sent = sites.a.send("before", 20);
            sites.cut("a", "w");
            sites.cut("a", "b");
            sites.await("the failover", () -> sites.b.status().role() == SiteRole.PRIMARY);
            sent.putAll(sites.b.send("alone", 5));
            assertEquals(sent, sites.b.read());
            sites.await("the alarm", () -> sites.b.alarms().contains("DR_NOT_SYNC"));
            assertFalse(sites.b.state().protection().isLossless());

            sites.heal();
            awaitLossless(sites);
            sites.await("the end of the alarm", () -> !sites.b.alarms().contains("DR_NOT_SYNC"));
        }
    }

    @Test
    void aMirrorThatWasLeftBehindTakesOverOnlyAfterItHasCaughtUp() throws Exception {
        try (TwoSites sites = start("single", "continue", true)) {
            sites.a.send("before", 1);
            sites.cut("a", "b");
            assertEquals(ResponseCode.SUCCESS, sites.a.trySend("delayed").code());
            Map<Long, String> sent = sites.a.send("alone", 5);
            sites.await("the alarm", () -> sites.a.alarms().contains("DR_NOT_SYNC"));
            assertEquals("async", sites.a.state().protection().modeInForce());
            sites.cut("a", "w");
            awaitRefusedTakeover(sites);

            sites.heal();
            awaitLossless(sites);
            sites.a.stop();
            sites.await("the failover", () -> sites.b.status().obstacle().isEmpty());
            assertTrue(sites.b.read().entrySet().containsAll(sent.entrySet()));
        }
    }

    @Test
    void refusedWritesResumeWhenTheOperatorLeavesSyncWithoutTheMirror() throws Exception {
        try (TwoSites sites = start("single", "refuse", true)) {
            sites.a.send("before", 1);
            sites.cut("a", "b");
            sites.await("the alarm", () -> sites.a.alarms().contains("DR_WRITES_REFUSED"));
            assertNotEquals(ResponseCode.SUCCESS, sites.a.trySend("refused").code());
            assertEquals("refusing", sites.a.state().protection().modeInForce());
            sites.await("the witness's proof", () -> sites.b.state().protection().isLossless());
            assertEquals(0, sites.b.link().previewFailover(LinkedSite.GROUP, "b").lostMessages());

            sites.a.configure("mode", "async");
            sites.a.send("alone", 5);
            sites.a.stop();
            awaitRefusedTakeover(sites);
            assertTrue(sites.b.link().failover(LinkedSite.GROUP, "b").changed());
        }
    }

    @Test
    void aPrimaryWithoutVotersDoesNotContinueAlone() throws Exception {
        try (TwoSites sites = start("single", "continue", true)) {
            sites.configure("leaseMs", 10_000);
            Map<Long, String> sent = sites.a.send("before", 1);
            sites.await(
                    "the longer lease",
                    () -> Files.readString(witnessVote(sites)).contains(" 10000000000 "));
            sites.cut("a", "w");
            sites.cut("a", "b");
            sites.await(
                    "the attempt",
                    () ->
                            sites.a
                                    .state()
                                    .protection()
                                    .detail()
                                    .toString()
                                    .contains("has recorded that"));
            assertNotEquals(ResponseCode.SUCCESS, sites.a.trySend("unrecorded").code());
            assertTrue(sites.a.status().isSynchronous());
            sites.await("the failover", () -> sites.b.status().obstacle().isEmpty());
            assertEquals(sent, sites.b.read());
        }
    }

    @Test
    void theModeSurvivesElectionsAndASwitchover() throws Exception {
        try (TwoSites sites = start("sync", "refuse", true)) {
            Map<Long, String> sent = sites.a.send("first", 5);
            sites.a.stop(sites.a.master());
            sent.putAll(sites.a.send("second", 5));
            sites.b.stop(sites.b.master());
            sent.putAll(sites.a.send("third", 5));
            awaitLossless(sites);
            assertEquals(1, sites.a.state().epoch());

            sites.a.link().switchover(LinkedSite.GROUP, "b");
            assertTrue(sites.b.status().isSynchronous());
            sent.putAll(sites.b.send("fourth", 5));
            sites.cut("a", "b");
            sites.await(
                    "the witness's proof",
                    () ->
                            sites.a
                                    .state()
                                    .protection()
                                    .detail()
                                    .toString()
                                    .startsWith("The witness confirms"));
            sites.b.stop();
            sites.await("the failover", () -> sites.a.status().obstacle().isEmpty());
            assertTrue(sites.a.read().entrySet().containsAll(sent.entrySet()));
        }
    }

    @Test
    void withoutAWitnessTheLossIsUnknownOnceThePrimaryIsGone() throws Exception {
        try (TwoSites sites = start("single", "continue", false)) {
            Map<Long, String> sent = sites.a.send("before", 5);
            sites.a.stop();
            DisasterRecovery.Protection protection = sites.b.state().protection();
            assertEquals("unknown", protection.loss());
            assertTrue(
                    protection.detail().toString().contains("Without a witness"),
                    protection.detail().toString());
            sites.b.link().failover(LinkedSite.GROUP, "b");
            assertEquals(sent, sites.b.read());
        }
    }

    @Test
    void theVotesProveNothingWhileTheWitnessIsChanged() throws Exception {
        try (TwoSites sites = start("single", "continue", true)) {
            sites.a.configure(site -> site.withTakeoverSuspended(true));
            sites.b.configure(site -> site.withTakeoverSuspended(true));
            sites.cut("a", "w");
            sites.cut("a", "b");
            // Only the primary has reached the change's next step.
            sites.a.configure("witness", "");
            sites.a.send("alone", 5);
            sites.a.stop();

            sites.await("the loss", () -> sites.b.state().state().equals("disconnected"));
            DisasterRecovery.Protection protection = sites.b.state().protection();
            assertEquals("unknown", protection.loss());
            assertTrue(
                    protection.detail().toString().contains("change of the sites"),
                    protection.detail().toString());
            String preview = sites.b.link().previewFailover(LinkedSite.GROUP, "b").detail();
            assertTrue(preview.contains("Make sure that site a is down"), preview);
        }
    }

    @Test
    void aMirrorThatWasRolledBackDoesNotTakeOver() throws Exception {
        try (TwoSites sites = start("single", "refuse", true)) {
            sites.a.send("first", 5);
            Backup backup = sites.b.backUp("backup");
            sites.a.send("second".repeat(20_000), 50);
            sites.b.stop();
            Files.move(sites.b.directory(sites.b.nodes.getFirst()), directory.resolve("lost"));
            sites.b.restore(backup, 0);
            // The mirror sees the primary again, but receives none of its records.
            sites.b.configure("bandwidth.bytesPerSecond", 1);
            sites.b.start();
            sites.await("the loss", () -> sites.b.state().protection().loss().equals("some"));
            sites.a.stop();
            sites.await(
                    "the refusal",
                    () ->
                            sites.b
                                    .state()
                                    .detail()
                                    .toString()
                                    .contains("cannot fail over: its mode is sync"));
            assertEquals(SiteRole.MIRROR, sites.b.status().role());
            assertTrue(
                    sites.b
                            .link()
                            .previewFailover(LinkedSite.GROUP, "b")
                            .detail()
                            .startsWith("The failover loses acknowledged messages"));
        }
    }

    @Test
    void aRestartedPrimaryKnowsThatARolledBackMirrorLacksAcknowledgedWrites() throws Exception {
        try (TwoSites sites = start("single", "refuse", false)) {
            sites.a.send("first", 5);
            Backup backup = sites.b.backUp("backup");
            sites.a.send("second".repeat(20_000), 50);
            sites.b.stop();
            sites.a.stop();
            Files.move(sites.b.directory(sites.b.nodes.getFirst()), directory.resolve("lost"));
            sites.b.restore(backup, 0);
            // The mirror confirms its log again, but receives none of the later records.
            sites.b.configure("bandwidth.bytesPerSecond", 1);
            sites.a.start();
            sites.b.start();
            DisasterRecovery.Protection protection =
                    sites.awaitValue(
                            "the verdict",
                            () ->
                                    Optional.of(sites.b.state().protection())
                                            .filter(seen -> !seen.loss().equals("unknown")));
            assertEquals("some", protection.loss(), protection.detail().toString());
        }
    }

    @Test
    void aHalfRevokedEpochIsReportedWithARemedyThatLosesNothing() throws Exception {
        try (TwoSites sites = start("single", "continue", true);
                LinkClient witness =
                        new LinkClient(
                                sites.address(new NodeId("w")), LinkKeys.of(TwoSites.KEYS))) {
            // The waiver reaches only the mirror, and the revocation only the witness.
            sites.cut("a", "w");
            sites.a.configure("mode", "async");
            sites.await("the waiver", () -> !sites.a.status().isSynchronous());
            Map<Long, String> sent = sites.a.send("waived", 5);
            SiteEpoch epoch = sites.a.status().epoch();
            Ballot revocation = Ballot.revokeWithoutLoss(epoch, Long.MAX_VALUE);
            sites.await(
                    "the revocation",
                    () -> new RemoteNode(witness).vote(revocation) == Vote.ACCEPTED);
            sites.heal();

            awaitRefusedTakeover(sites);
            String detail = sites.b.state().detail().toString();
            assertTrue(detail.contains("dr failover --to a"), detail);
            assertTrue(sites.a.link().failover(LinkedSite.GROUP, "a").changed());
            assertEquals(sent, sites.a.read());
        }
    }

    @Test
    void aRestoredPrimarySaysThatAFailoverIsNotAutomaticUntilASwitchover() throws Exception {
        try (TwoSites sites = start("single", "refuse", true)) {
            Backup backup = sites.a.backUp("backup");
            sites.a.send("undone".repeat(1_000), 50);
            long undone = sites.a.status().committed().position();
            sites.await(
                    "the witness's vote",
                    () ->
                            Stream.of(Files.readString(witnessVote(sites)).strip().split(" "))
                                    .skip(5)
                                    .limit(1)
                                    .anyMatch(required -> Long.parseLong(required) >= undone));
            sites.b.stop();
            sites.a.stop();
            sites.a.restore(backup, 0);
            sites.a.start();
            sites.b.start();
            sites.await("the advice", () -> sites.b.state().detail().toString().contains("reseed"));
            sites.b.link().reseed(LinkedSite.GROUP, "b");
            sites.awaitMirrored();

            DisasterRecovery.Protection protection =
                    sites.awaitValue(
                            "the end of the refusal",
                            () ->
                                    Optional.of(sites.b.state().protection())
                                            .filter(seen ->
                                                    seen.modeInForce().equals("sync")
                                                            || seen.detail()
                                                                    .toString()
                                                                    .contains("switch" + " over")));
            assertEquals("catching-up", protection.modeInForce());
            sites.a.link().switchover(LinkedSite.GROUP, "b");
            awaitLossless(sites);
        }
    }

    private Path witnessVote(TwoSites sites) {
        return directory.resolve("w").resolve(Long.toHexString(sites.a.status().epoch().logId()));
    }

    private TwoSites start(String strategy, String mirrorLoss, boolean hasWitness)
            throws IOException {
        TwoSites sites = new TwoSites(directory, strategy, strategy);
        sites.configure("mode", "sync");
        sites.configure("mirrorLoss", mirrorLoss);
        if (hasWitness) {
            sites.addWitness();
        }
        sites.start();
        awaitLossless(sites);
        return sites;
    }

    /** Waits until both sites report that the mode sync is in force. */
    static void awaitLossless(TwoSites sites) {
        for (LinkedSite site : List.of(sites.a, sites.b)) {
            sites.await(
                    "the mode sync at " + site.name,
                    () -> {
                        DisasterRecovery.Protection protection = site.state().protection();
                        return protection.isLossless() && protection.modeInForce().equals("sync");
                    });
        }
    }

    private static void awaitRefusedTakeover(TwoSites sites) {
        sites.await(
                "the refusal",
                () ->
                        sites.b
                                .state()
                                .detail()
                                .toString()
                                .contains("cannot fail over: its mode is sync"));
        assertEquals(SiteRole.MIRROR, sites.b.status().role());
        assertEquals("unknown", sites.b.state().protection().loss());
        DisasterRecovery.FailoverPreview preview =
                sites.b.link().previewFailover(LinkedSite.GROUP, "b");
        assertTrue(
                preview.detail().startsWith("The failover may lose acknowledged messages"),
                preview.detail());
    }
}
