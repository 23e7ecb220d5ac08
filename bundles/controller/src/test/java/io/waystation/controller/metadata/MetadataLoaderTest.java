package io.waystation.controller.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerState;
import io.waystation.controller.KeyValues;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.VoterSet;
import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSnapshot;
import io.waystation.controller.admin.MetadataSource.Subscription;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Tests which responses of the controller reach the listeners, and in what order. */
@Timeout(20)
final class MetadataLoaderTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final NodeEnvironment environment =
            new ThreadEnvironment(
                    (_, _) -> {},
                    ClusterFeatures.latest(),
                    new NodeClock() {
                        @Override
                        public long wallMs() {
                            return 0;
                        }

                        @Override
                        public long monotonicNs() {
                            return nowNs.get();
                        }
                    });
    private final Queue<CompletableFuture<ControllerState>> responses =
            new ConcurrentLinkedQueue<>();

    /** Delivers on the polling thread, so that all listeners have run when a poll completes. */
    private final MetadataLoader loader =
            new MetadataLoader(responses::remove, environment, Runnable::run);

    private final Recorder recorder = new Recorder();

    /** Records the key-value revision of each snapshot that it applies. */
    private static final class Recorder implements MetadataListener {
        final List<Long> revisions = new CopyOnWriteArrayList<>();
        final List<Long> versions = new CopyOnWriteArrayList<>();
        volatile boolean isDiskFull;
        volatile boolean hasLeader = true;

        @Override
        public void onSnapshot(MetadataSnapshot snapshot) {
            if (isDiskFull) {
                throw new IllegalStateException("The disk is full");
            }
            revisions.add(snapshot.keyValues().revision());
            versions.add(snapshot.version());
            hasLeader = true;
        }

        @Override
        public void onNoLeader() {
            hasLeader = false;
        }
    }

    @AfterEach
    void close() {
        loader.close();
    }

    private static ControllerState state(long revision) {
        return ControllerState.EMPTY.with(new KeyValues(revision, Map.of(), List.of()));
    }

    private void respond(ControllerState state) {
        responses.add(CompletableFuture.completedFuture(state));
    }

    private void poll(ControllerState state) {
        respond(state);
        await(loader.poll());
    }

    private void pollWithoutLeader() {
        responses.add(CompletableFuture.failedFuture(noLeader()));
        await(loader.poll());
    }

    private static WaystationException noLeader() {
        return new WaystationException(Category.RETRY, "No leader");
    }

    private static void await(CompletionStage<?> poll) {
        Object _ = poll.handle((_, _) -> "").toCompletableFuture().join();
    }

    @Test
    void versionIncreasesOnlyWithAChange() {
        loader.subscribe("test", recorder);
        poll(state(5));
        poll(state(5));
        poll(state(6));

        assertEquals(List.of(5L, 5L, 6L), recorder.revisions);
        assertEquals(List.of(1L, 1L, 2L), recorder.versions);
    }

    @Test
    void lateResponseToAnEarlierRequestIsIgnored() {
        Subscription subscription = loader.subscribe("test", recorder);
        CompletableFuture<ControllerState> late = new CompletableFuture<>();
        responses.add(late);
        CompletionStage<?> poll = loader.poll();
        respond(state(2));
        subscription.refresh();

        // The late response has a higher revision, as it would if it had been sent before a
        // restore.
        late.complete(state(9));
        await(poll);

        assertEquals(List.of(2L), recorder.revisions);
    }

    @Test
    void deposedLeaderDoesNotUndoAnyPartOfTheState() {
        ControllerState configured =
                state(5).apply(
                                new ReplaceConfiguration(
                                        1,
                                        "ada",
                                        0,
                                        0,
                                        Revision.NONE,
                                        Map.of(Configuration.networksKey("east"), "none")))
                        .state();
        Topology topology =
                new Topology(3, "id", Map.of(), Set.of(), Set.of(), Map.of(), Set.of(), null);
        loader.subscribe("test", recorder);
        poll(configured.with(topology));
        nowNs.set(LatestSnapshot.DEPOSED_LEADER_NS - 1);

        poll(configured.with(topology).with(state(4).keyValues()));
        poll(configured);
        poll(state(5).with(topology));

        assertEquals(List.of(1L), recorder.versions);
    }

    @Test
    void theRecoveryEpochOrdersBeforeTheRevision() {
        VoterSet recovered = new VoterSet(1L << VoterSet.RECOVERY_SHIFT, Map.of());
        loader.subscribe("test", recorder);
        poll(state(5));
        poll(
                ControllerState.of(List.of(), Configuration.EMPTY, recovered)
                        .with(state(3).keyValues()));
        poll(state(9));
        assertEquals(List.of(5L, 3L), recorder.revisions);
    }

    @Test
    void rolledBackControllerIsFollowedAlthoughItsRevisionsAreLower() {
        loader.subscribe("test", recorder);
        poll(state(5));
        nowNs.set(LatestSnapshot.DEPOSED_LEADER_NS - 1);
        poll(state(3));
        nowNs.set(LatestSnapshot.DEPOSED_LEADER_NS);
        poll(state(3));

        assertEquals(List.of(5L, 3L), recorder.revisions);
        assertEquals(List.of(1L, 2L), recorder.versions);
    }

    @Test
    void refreshRepeatsItsRequestAfterAStaleResponse() {
        Subscription subscription = loader.subscribe("test", recorder);
        poll(state(5));
        respond(state(4));
        respond(state(6));

        subscription.refresh();

        assertEquals(List.of(5L, 6L), recorder.revisions);
    }

    @Test
    void refreshFailsWithoutALeaderOrIfItsOwnListenerFails() {
        Recorder other = new Recorder();
        Subscription healthy = loader.subscribe("other", other);
        Subscription failing = loader.subscribe("test", recorder);
        recorder.isDiskFull = true;

        respond(state(1));
        assertThrows(IllegalStateException.class, failing::refresh);
        respond(state(2));
        healthy.refresh();
        assertEquals(List.of(1L, 2L), other.revisions);

        responses.add(CompletableFuture.failedFuture(noLeader()));
        assertEquals(
                Category.RETRY,
                assertThrows(WaystationException.class, healthy::refresh).category());
    }

    @Test
    void lateListenerGetsTheCurrentSnapshotAndLeaderStatus() {
        poll(state(1));
        poll(state(2));
        pollWithoutLeader();

        loader.subscribe("test", recorder);

        assertEquals(List.of(2L), recorder.revisions);
        assertFalse(recorder.hasLeader);
        poll(state(2));
        assertTrue(recorder.hasLeader);
    }

    @Test
    void failureOfAnEarlierRequestDoesNotHideTheLeader() {
        Subscription subscription = loader.subscribe("test", recorder);
        CompletableFuture<ControllerState> late = new CompletableFuture<>();
        responses.add(late);
        CompletionStage<?> poll = loader.poll();
        respond(state(1));
        subscription.refresh();

        late.completeExceptionally(noLeader());
        await(poll);

        assertTrue(recorder.hasLeader);
    }

    @Test
    void failedListenerIsCalledAgainEvenWithoutALeader() {
        Recorder other = new Recorder();
        loader.subscribe("test", recorder);
        loader.subscribe("other", other);
        recorder.isDiskFull = true;
        poll(state(1));
        assertEquals(List.of(1L), other.revisions);

        recorder.isDiskFull = false;
        pollWithoutLeader();

        assertEquals(List.of(1L), recorder.revisions);
        assertEquals(List.of(1L), other.revisions);
    }

    @Test
    void closedListenerIsNotCalled() {
        Subscription subscription = loader.subscribe("test", recorder);
        subscription.close();
        poll(state(1));
        respond(state(2));

        assertThrows(WaystationException.class, subscription::refresh);
        assertEquals(List.of(), recorder.revisions);
    }

    @Test
    void blockedListenerDelaysNoOtherAndThenSkipsToTheLatest() throws InterruptedException {
        BlockingQueue<Long> slow = new LinkedBlockingQueue<>();
        BlockingQueue<Long> fast = new LinkedBlockingQueue<>();
        Semaphore disk = new Semaphore(0);
        try (MetadataLoader threaded = new MetadataLoader(responses::remove, environment)) {
            threaded.subscribe(
                    "slow",
                    snapshot -> {
                        slow.add(snapshot.keyValues().revision());
                        disk.acquireUninterruptibly();
                    });
            threaded.subscribe("fast", snapshot -> fast.add(snapshot.keyValues().revision()));
            try {
                for (long revision = 1; revision <= 4; revision++) {
                    respond(state(revision));
                    await(threaded.poll());
                    assertEquals(revision, fast.poll(10, TimeUnit.SECONDS));
                    if (revision == 1) {
                        assertEquals(1, slow.take());
                    }
                }
            } finally {
                disk.release(10);
            }
            assertEquals(4, slow.take());
        }
    }
}
