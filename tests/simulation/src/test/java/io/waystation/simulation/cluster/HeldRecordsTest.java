package io.waystation.simulation.cluster;

import static io.waystation.simulation.cluster.TwoSites.TOPIC;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Tests the brokers of a primary site whose log is synchronous. The link is not started: the test
 * copies and confirms the records itself.
 */
@Tag("full")
@Tag("dr")
@Execution(ExecutionMode.CONCURRENT)
class HeldRecordsTest {
    private final ExecutorService background = Executors.newVirtualThreadPerTaskExecutor();
    @TempDir private Path directory;
    private TwoSites sites;

    @AfterEach
    void close() throws IOException {
        sites.close();
        background.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"single", "sync", "async", "raft"})
    void noReplicaExposesAMessageBeforeTheMirrorHasIt(String strategy) throws Exception {
        start(strategy);
        assertNotEquals(ResponseCode.SUCCESS, send("held").code());
        awaitEveryReplica(List.of("confirmed"));

        // The next master finds the unconfirmed record in its log.
        NodeId first = sites.a.master();
        sites.a.stop(first);
        if (sites.a.nodes.size() == 1) {
            sites.a.startBroker(first);
        }
        observeMirror();
        SiteStatus next = sites.a.status();
        assertEquals(1, next.committed().messages() - next.exposed().messages());
        assertNotEquals(ResponseCode.SUCCESS, send("held").code(), "a resend is not acknowledged");
        assertNotEquals(ResponseCode.QUERY_NOT_FOUND, queryOffset(), "a held record may set it");
        awaitEveryReplica(List.of("confirmed"));

        mirror();
        awaitEveryReplica(List.of("confirmed", "held"));
        awaitWritable();
        // This runs on the group's executor, after the task that starts the writers.
        done(authority(sites.a).requireMirror(1));
        assertEquals(ResponseCode.QUERY_NOT_FOUND, queryOffset());
        Future<RemotingCommand> later = background.submit(() -> send("later"));
        sites.await(
                "the response",
                () -> {
                    mirror();
                    return later.isDone();
                });
        assertEquals(ResponseCode.SUCCESS, later.get().code());
        awaitEveryReplica(List.of("confirmed", "held", "later"));
    }

    @Test
    void aMasterHandsOverWhileTheMirrorIsSilent() throws Exception {
        start("sync");
        assertNotEquals(ResponseCode.SUCCESS, send("held").code());
        sites.await("all replicas in sync", () -> sites.a.groupStatus().inSync().size() == 3);
        NodeId first = sites.a.master();
        NodeId next =
                sites.a.nodes.stream()
                        .filter(node -> !node.equals(first))
                        .findFirst()
                        .orElseThrow();
        sites.a.controller.handOver(next);
        sites.await("the hand-over", () -> sites.a.master().equals(next));
        awaitEveryReplica(List.of("confirmed"));

        mirror();
        awaitEveryReplica(List.of("confirmed", "held"));
    }

    @Test
    void aStrategyChangeWaitsForTheMirror() throws Exception {
        start("sync");
        Future<RemotingCommand> held = background.submit(() -> send("held"));
        sites.await("a held record", () -> sites.a.status().committed().messages() == 2);
        sites.a.controller.set(GroupOptions.STRATEGY, "raft");
        assertNotEquals(ResponseCode.SUCCESS, held.get(1, TimeUnit.MINUTES).code());
        awaitEveryReplica(List.of("confirmed"));

        sites.await(
                "the new strategy",
                () -> {
                    mirror();
                    return sites.a.controller.group().strategyEpoch().strategy().equals("raft");
                });
        awaitEveryReplica(List.of("confirmed", "held"));
    }

    @Test
    void aWaitingPullGetsNothingThatAFailoverHasDiscarded() throws Exception {
        start("single");
        try (RawClient consumer = new RawClient(sites.a.status().address())) {
            RemotingCommand request = RawClient.longPollRequest(TOPIC, 1);
            Future<Integer> pulled = background.submit(() -> consumer.code(request));
            assertNotEquals(ResponseCode.SUCCESS, send("lost").code());

            long fork = sites.b.status().committed().position();
            done(authority(sites.b).promote(1));
            authority(sites.a).observe(2, "", "", "");
            done(authority(sites.a).invalidate(sites.b.status().epoch(), fork));
            assertEquals(ResponseCode.PULL_RETRY_IMMEDIATELY, pulled.get(1, TimeUnit.MINUTES));
        }
        assertFalse(sites.b.status().isSynchronous(), "the new primary has no mirror");
        assertEquals(ResponseCode.SUCCESS, sites.b.trySend("alone").code());
        assertEquals(List.of("confirmed", "alone"), List.copyOf(sites.b.read().values()));
    }

    private void start(String strategy) throws Exception {
        sites = new TwoSites(directory, strategy, "single");
        sites.a.startBrokers();
        sites.b.startBrokers();
        observeMirror();
        awaitWritable();
        SiteAuthority primary = authority(sites.a);
        done(primary.assign("a", done(primary.pause(60_000))));

        sites.await("the first send", () -> send("confirmed").code() == ResponseCode.SUCCESS);
        done(primary.requireMirror(1));
        mirror();
    }

    /** Waits until the master has applied its log, and has enough in-sync replicas. */
    private void awaitWritable() {
        int needed = Math.min(2, sites.a.nodes.size());
        sites.await(
                "a writable master",
                () -> {
                    GroupStatus status = sites.a.groupStatus();
                    return status.inSync().size() >= needed
                            && status.committedPosition() == status.appendedPosition();
                });
    }

    private void observeMirror() {
        sites.a
                .replicas()
                .map(SiteGroup::authority)
                .forEach(authority -> {
                    authority.observeFeatureLevel(3);
                    authority.observe(0, "", "", "");
                });
    }

    /** Copies the primary's committed records to the mirror and confirms them. */
    private void mirror() throws Exception {
        SiteGroup primary = sites.a.replica(sites.a.master());
        LogPoint end = sites.b.status().committed();
        LogSource.Read read = primary.source().read(end, 1 << 20, 0);
        if (!read.records().isEmpty()) {
            end = done(authority(sites.b).append(end, read.records()));
        }
        primary.authority().confirm(1, end);
    }

    private RemotingCommand send(String body) throws Exception {
        try (RawClient client = new RawClient(sites.a.status().address())) {
            return client.sendWithId(TOPIC, body, body);
        }
    }

    private int queryOffset() throws Exception {
        try (RawClient client = new RawClient(sites.a.status().address())) {
            return client.code(
                    RemotingCommand.request(RequestCode.QUERY_CONSUMER_OFFSET)
                            .add("consumerGroup", "C")
                            .add("topic", TOPIC)
                            .add("queueId", 0)
                            .add("setZeroIfNotFound", false));
        }
    }

    /** Waits until every running replica has the master's commit and serves these messages. */
    private void awaitEveryReplica(List<String> bodies) {
        for (SiteGroup replica : sites.a.replicas().toList()) {
            sites.await(
                    bodies + " on every replica",
                    () -> {
                        SiteStatus status = replica.status().orElseThrow();
                        try (RawClient client = new RawClient(status.address())) {
                            return status.committed().equals(sites.a.status().committed())
                                    && client.tryRead(TOPIC, 0) != null
                                    && client.pull(TOPIC, 0).equals(bodies);
                        }
                    });
        }
    }

    private static SiteAuthority authority(LinkedSite site) {
        return site.replica(site.master()).authority();
    }

    private static LogPoint done(CompletableFuture<LogPoint> result) throws Exception {
        return result.get(1, TimeUnit.MINUTES);
    }
}
