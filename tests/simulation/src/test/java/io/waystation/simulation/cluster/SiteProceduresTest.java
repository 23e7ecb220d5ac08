package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteGroup;
import io.waystation.spi.GroupName;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tests switchover, failover and failback with different replication strategies at the two sites.
 */
@Tag("dr")
@Execution(ExecutionMode.CONCURRENT)
class SiteProceduresTest {
    private static final GroupName GROUP = LinkedSite.GROUP;

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"single,single", "raft,sync"})
    void aLostPrimaryReturnsAsMirrorWithItsExtraMessagesInQuarantine(String atA, String atB)
            throws Exception {
        try (TwoSites sites = new TwoSites(directory, atA, atB)) {
            sites.start();
            Map<Long, String> expected = sites.a.send("mirrored", 20);
            sites.awaitMirrored();
            sites.b.stopLinks();
            Map<Long, String> lost = sites.a.send("lost", 7);
            assertEquals(7, sites.a.state().lag().messages());
            sites.a.stop();
            sites.b.startLinks();

            assertTrue(sites.b.link().failover(GROUP, "b").changed());
            assertFalse(sites.b.link().failover(GROUP, "b").changed());
            Map<Long, String> later = sites.b.send("later", 10);
            assertTrue(
                    Collections.min(later.keySet()) > Collections.max(lost.keySet()),
                    "no offset is used twice");
            expected.putAll(later);
            assertEquals(expected, sites.b.read());

            sites.a.startBrokers();
            assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, sites.a.trySend("split brain").code());
            sites.a.startLinks();
            sites.awaitMirrored();
            sites.a.nodes.forEach(node -> assertEquals(7, sites.a.quarantined(node)));

            expected.putAll(sites.b.send("reseeded", 5));
            sites.a.link().switchover(GROUP, "a");
            expected.putAll(sites.a.send("back", 5));
            sites.a.stop();
            sites.a.start();
            sites.awaitMirrored();
            assertEquals(expected, sites.a.read());
        }
    }

    @Test
    @Tag("full")
    void aSyncSiteIsSeededFromARaftSite() throws Exception {
        aLostPrimaryReturnsAsMirrorWithItsExtraMessagesInQuarantine("sync", "raft");
    }

    @Test
    void switchoversAndMasterFailoversUnderLoadLoseNothing() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "sync", "raft")) {
            sites.delay(50);
            sites.start();
            sites.a.send("first", 1);
            // The client is configured with site a's name server only.
            BackgroundProducer load =
                    new BackgroundProducer(sites.a.nameServer.endpoint(), TwoSites.TOPIC, 0, 10);
            try (load) {
                for (int round = 0;
                        round < (Boolean.getBoolean("waystation.full") ? 10 : 2);
                        round++) {
                    String target = round % 2 == 0 ? "b" : "a";
                    awaitProgress(sites, load);
                    DisasterRecovery.Transition done = sites.b.link().switchover(GROUP, target);
                    assertEquals(List.of(target, round + 2), List.of(done.primary(), done.epoch()));
                }
                for (LinkedSite site : List.of(sites.a, sites.b)) {
                    awaitProgress(sites, load);
                    site.stop(site.master());
                }
                awaitProgress(sites, load);
            }
            sites.awaitMirrored();
            sites.a.link().switchover(GROUP, "b");
            Set<String> missing = new TreeSet<>(load.acknowledged());
            sites.b.read().forEach((offset, body) -> missing.remove(body + " at " + offset));
            assertEquals(Set.of(), missing);
            assertEquals(List.of(), load.failed());
        }
    }

    private static void awaitProgress(TwoSites sites, BackgroundProducer load) {
        int before = load.acknowledged().size();
        sites.await("more sends", () -> load.acknowledged().size() >= before + 20);
    }

    @Test
    void aSwitchoverCompletesAfterBothSitesCrashAtItsOnlyDurableStep() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            sites.b.stop();
            Map<Long, String> expected = sites.a.send("before", 5);
            SiteAuthority authority = sites.a.replica(sites.a.master()).authority();
            authority.assign("b", authority.pause(60_000).get()).get();
            sites.a.stop();
            sites.start();
            expected.putAll(sites.b.send("after", 1));
            assertEquals(expected, sites.b.read());
            assertEquals(5, Collections.max(expected.keySet()), "a switchover leaves no gap");
        }
    }

    @Test
    @Tag("full")
    void aStrategyChangeAtThePrimaryDoesNotStopTheMirror() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "sync", "single")) {
            sites.start();
            sites.a.controller.set(GroupOptions.STRATEGY, "raft");
            sites.await("raft", () -> sites.a.controller.group().strategyEpoch().isSelfElected());
            Map<Long, String> expected = sites.a.send("raft", 5);
            sites.awaitMirrored();
            sites.a.link().switchover(GROUP, "b");
            assertEquals(expected, sites.b.read());
        }
    }

    @Test
    @Tag("full")
    void retentionWaitsForTheMirrorAndAMirrorBehindRetentionIsSeeded() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.a.retention = new GroupSetup.Retention(0, 1 << 20, 100);
            sites.start();
            byte[] noise = new byte[300_000];
            new Random(1).nextBytes(noise);
            String body = Base64.getEncoder().encodeToString(noise);
            sites.a.send("mirrored", 3);
            sites.awaitMirrored();
            sites.b.stop();
            sites.a.send(body, 30);
            sites.await("a trim", () -> sites.a.minOffset() > 0);
            assertTrue(sites.a.minOffset() <= 3, "unmirrored messages are retained");

            SiteConfiguration linked = sites.a.configuration;
            sites.a.stop();
            sites.a.configure(SiteConfiguration::unpaired);
            sites.a.startBrokers();
            SiteGroup primary = sites.a.replica(sites.a.master());
            sites.await(
                    "deleted segments",
                    () ->
                            primary.source().read(LogPoint.START, 1, 0).match()
                                    == LogSource.Match.UNAVAILABLE);
            sites.a.stop();
            sites.a.configure(_ -> linked);
            sites.start();
            sites.a.link().switchover(GROUP, "b");
            assertEquals(Set.of(33L), sites.b.send("next", 1).keySet());
        }
    }
}
