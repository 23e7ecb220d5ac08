package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.replica.QuarantineDirectory;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.site.SiteRole;
import io.waystation.spi.NodeId;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Changes the configuration of two sites while their brokers and links run. */
@Tag("full")
@Tag("sites")
final class SiteChangeTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"single, single, NONE", "sync, raft, DEFINITIONS"})
    void aRunningGroupThatNeverHeldAMessageBecomesAMirror(
            String primary, String mirror, SiteGroup.Content content) throws Exception {
        try (TwoSites sites = new TwoSites(directory, primary, mirror)) {
            startUnpaired(sites);
            Map<Long, String> expected = sites.a.send("before", 3);
            sites.await("a topic", () -> call(sites.b, RequestCode.UPDATE_AND_CREATE_TOPIC));
            if (content == SiteGroup.Content.NONE) {
                assertTrue(call(sites.b, RequestCode.DELETE_TOPIC_IN_BROKER));
            }
            assertEquals(content, sites.b.replica(sites.b.master()).content());

            pair(sites.b, sites);
            assertRefused(sites.b, "primary is site a");
            sites.cut("a", "b");
            pair(sites.a, sites);
            assertEquals(ResponseCode.SUCCESS, sites.a.trySend("at once").code());
            expected.put(3L, "at once");
            sites.heal();
            sites.awaitMirrored();

            for (NodeId node : sites.b.nodes) {
                int retained = content == SiteGroup.Content.NONE ? 0 : 1;
                assertEquals(retained, sites.b.retained(node).size());
                Path tails = sites.b.directory(node).resolve(QuarantineDirectory.NAME);
                assertTrue(retained > 0 || new QuarantineDirectory(tails, 0).list().isEmpty());
            }
            sites.a.link().switchover(LinkedSite.GROUP, "b");
            assertEquals(expected, sites.b.read());
        }
    }

    @Test
    void aScheduledMessageKeepsAnUnrelatedLogFromBeingReplaced() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            startUnpaired(sites);
            String delay = "TIMER_DELAY_SEC" + (char) 1 + 3_000 + (char) 2;
            try (RawClient client = new RawClient(sites.b.status().address())) {
                sites.await(
                        "a timer",
                        () -> client.send("T", "later", delay).code() == ResponseCode.SUCCESS);
            }
            pair(sites.b, sites);
            pair(sites.a, sites);

            sites.await(
                    "the refusal",
                    () -> sites.b.state().detail().toString().contains("unrelated logs"));
            assertEquals(SiteRole.MIRROR, sites.b.status().role());
        }
    }

    @Test
    void aDissolvedPairLeavesTheMirrorFencedAndCanBePairedWithAnEmptySite() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.configure("lag.bytesMax", 50_000);
            sites.configure("lag.action", "refuse");
            sites.addWitness();
            sites.start();
            Map<Long, String> expected = sites.a.send("mirrored", 3);
            sites.awaitMirrored();
            long mirrored = sites.b.status().committed().position();

            Stream.of(sites.b, sites.a).forEach(site -> site.configure(SiteChangeTest::unpaired));
            expected.putAll(sites.a.send("x".repeat(30_000), 4));
            assertRefused(sites.b, "primary is site a");
            assertEquals(mirrored, sites.b.status().committed().position());

            sites.b.stop();
            Files.move(sites.b.directory(sites.b.nodes.getFirst()), directory.resolve("old"));
            sites.b.start();
            pair(sites.b, sites);
            pair(sites.a, sites);
            sites.awaitMirrored();
            sites.a.link().switchover(LinkedSite.GROUP, "b");
            assertEquals(expected, sites.b.read());
        }
    }

    @Test
    void writesContinueWhileTheWitnessKeysAndLimitsChange() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            SiteKeys old = TwoSites.KEYS;
            SiteKeys next = TwoSites.newKeys();
            withoutARefusal(
                    sites,
                    () -> {
                        sites.addWitness();
                        sites.configure("bandwidth.bytesPerSecond", "1GB");
                        useKeys(sites, SiteKeys.of(old.identity(), next.trusted()));
                    });
            sites.cut("a", "b");
            sites.cut("a", "w");
            sites.cut("b", "w");
            sites.await("the end of the lease", () -> !sites.a.status().obstacle().isEmpty());
            // Until the gate has stopped the writers, the log refuses the write as busy.
            sites.await(
                    "the writers to stop",
                    () -> {
                        RemotingCommand response = sites.a.trySend("refused");
                        assertTrue(response.remark().contains("no lease"), response.remark());
                        return response.code() != ResponseCode.SYSTEM_BUSY;
                    });
            assertRefused(sites.a, "no lease");

            sites.b.configure("witness", "");
            sites.a.configure("witness", "");
            sites.heal();
            withoutARefusal(
                    sites,
                    () -> {
                        useKeys(sites, SiteKeys.of(next.identity(), old.trusted()));
                        useKeys(sites, next);
                    });
            sites.awaitMirrored();

            sites.a.configure(each -> each.withKeys(old));
            sites.await("the lost trust", () -> sites.a.state().state().equals("disconnected"));
        }
    }

    @Test
    void aLimitThatIsLiftedNoLongerRefusesWrites() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.start();
            sites.configure("lag.bytesMax", 50_000);
            sites.configure("lag.action", "refuse");
            sites.cut("a", "b");
            sites.await(
                    "the limit",
                    () -> sites.a.trySend("x".repeat(20_000)).code() == ResponseCode.SYSTEM_BUSY);

            sites.configure("lag.action", "alarm");
            assertEquals(3, sites.a.send("x".repeat(20_000), 3).size());
        }
    }

    @Test
    void aNodeThatLearnsItsConfigurationLateLooksForTheOtherSiteFirst() throws Exception {
        try (TwoSites sites = new TwoSites(directory, "single", "single")) {
            sites.a.configure(_ -> SiteConfiguration.UNKNOWN);
            sites.a.startBrokers();
            assertRefused(sites.a, "waiting for the site configuration");

            pair(sites.a, sites);
            assertRefused(sites.a, "whether the other site has taken over");
            sites.a.startLinks();
            sites.b.start();
            assertFalse(sites.a.send("linked", 1).isEmpty());
        }
    }

    private static void startUnpaired(TwoSites sites) {
        for (LinkedSite site : List.of(sites.a, sites.b)) {
            site.configure(SiteChangeTest::unpaired);
            site.start();
        }
    }

    /** Keeps the key, because these links run whatever the configuration says. */
    private static SiteConfiguration unpaired(SiteConfiguration old) {
        return old.unpaired().withKeys(old.keys());
    }

    private static void pair(LinkedSite site, TwoSites sites) {
        site.configure(_ -> sites.paired(site.name));
    }

    private static void useKeys(TwoSites sites, SiteKeys keys) {
        Stream.of(sites.a, sites.b).forEach(site -> site.configure(old -> old.withKeys(keys)));
    }

    private static void withoutARefusal(TwoSites sites, Runnable change) throws Exception {
        try (RawClient client = new RawClient(sites.a.status().address())) {
            CompletableFuture<?> changed =
                    CompletableFuture.runAsync(change, Thread::startVirtualThread);
            boolean isLast;
            do {
                isLast = changed.isDone();
                RemotingCommand response = client.send(TwoSites.TOPIC, "during the change");
                assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
            } while (!isLast);
            changed.join();
        }
    }

    private static boolean call(LinkedSite site, int topicRequest) throws Exception {
        try (RawClient client = new RawClient(site.status().address())) {
            return client.code(
                            RemotingCommand.request(topicRequest)
                                    .add("topic", "own")
                                    .add("defaultTopic", "TBW102")
                                    .add("readQueueNums", 1)
                                    .add("writeQueueNums", 1)
                                    .add("perm", 6))
                    == ResponseCode.SUCCESS;
        }
    }

    private static void assertRefused(LinkedSite site, String reason) throws Exception {
        RemotingCommand response = site.trySend("refused");
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, response.code(), response.remark());
        assertTrue(response.remark().contains(reason), response.remark());
    }
}
