package io.waystation.management.core.operation;

import static io.waystation.management.core.operation.OperationType.CLUSTER_BACKUP;
import static io.waystation.management.core.operation.OperationType.DECOMMISSION;
import static io.waystation.management.core.operation.OperationType.REPAIR;
import static io.waystation.management.core.operation.OperationType.RESTORE;
import static io.waystation.management.core.operation.OperationType.ROLLING_RESTART;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.operation.Operation.State;
import io.waystation.management.core.state.ManualController;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;

/** Tests the locks and the runners of several nodes, on the controller's real state machine. */
@Timeout(60)
final class OperationRunnerTest {
    /** The format of feature level 4. Later releases must read it unchanged. */
    private static final String STORED =
            """
            {"entries":[{"operation":{"id":"ID","type":"DECOMMISSION","subject":"n3","user":"ada",\
            "state":"RUNNING","step":"","owner":"n1","fence":1,"locks":[\
            {"resource":"replicas","exclusive":false},{"resource":"node/n3","exclusive":true}],\
            "startedMs":5,"updatedMs":5},"cluster":"0123456789abcdef0123456789abcdef","input":"in"}]}\
            """;

    @TempDir private Path directory;
    private final ManualController controller = new ManualController();
    private final Map<String, OperationRunner> reachable = new HashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final BlockingQueue<Execution> turns = new LinkedBlockingQueue<>();
    private final CountDownLatch finish = new CountDownLatch(1);
    private ClusterFeatures features = ManualController.features(FeatureLevel.LATEST);

    @AfterEach
    void stop() throws Exception {
        finish.countDown();
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    private OperationRunner node(String name) throws IOException {
        NodeMetadata metadata = controller.node(Files.createTempDirectory(directory, name));
        OperationLedger ledger =
                new OperationLedger(
                        metadata.store(), features, InstantSource.fixed(Instant.ofEpochMilli(5)));
        for (OperationType type : OperationType.values()) {
            ledger.define(
                    type,
                    execution -> {
                        turns.add(execution);
                        finish.await();
                        return Status.DONE;
                    });
        }
        OperationRunner runner = new OperationRunner(ledger, name, () -> true, this::askOwner);
        opened.addAll(List.of(metadata, runner));
        reachable.put(name, runner);
        controller.publish();
        return runner;
    }

    private boolean askOwner(Operation operation) {
        OperationRunner owner = reachable.get(operation.owner());
        if (owner == null) {
            throw new ManagementException(Reason.FAILED, Text.plain("unreachable"));
        }
        return owner.isExecuting(operation.id());
    }

    private static String start(OperationRunner runner, OperationType type, String subject) {
        try (Claim claim = runner.claim(type, subject, "ada", "in")) {
            return claim.proceed().id();
        }
    }

    private static void assertBlocked(OperationRunner runner, OperationType type, String subject) {
        assertEquals(
                "OPERATION_CONFLICT",
                assertThrows(ManagementException.class, () -> start(runner, type, subject))
                        .text()
                        .code());
    }

    private static Operation awaitEnd(OperationRunner runner, String id) {
        return Polling.until(() -> runner.ledger().get(id), Operation::hasEnded, Long.MAX_VALUE);
    }

    @Test
    void locksHoldAcrossNodesUntilTheOperationIsCancelled() throws Exception {
        OperationRunner first = node("n1");
        OperationRunner second = node("n2");
        String repair = start(first, REPAIR, "");
        Execution turn = turns.take();
        String decommission = start(second, DECOMMISSION, "n3");
        assertBlocked(second, REPAIR, "");
        assertBlocked(first, DECOMMISSION, "n3");

        second.ledger().cancel(repair, "bob");
        assertThrows(Execution.Abandoned.class, turn::confirm);
        assertBlocked(first, ROLLING_RESTART, "");
        second.ledger().cancel(decommission, "bob");
        start(first, ROLLING_RESTART, "");
        start(second, CLUSTER_BACKUP, "");
        assertBlocked(second, RESTORE, "");
    }

    @Test
    void aLockThatIsTakenAfterTheCheckStillRefusesTheStart() throws Exception {
        OperationRunner first = node("n1");
        OperationRunner second = node("n2");
        first.ledger()
                .observe(shared -> {
                    if (!OperationStore.hasRunning(shared)) {
                        start(second, REPAIR, "");
                    }
                    return List.of();
                });
        assertBlocked(first, ROLLING_RESTART, "");
    }

    @Test
    void anotherNodeTakesOverFromALostOwnerAndFencesIt() throws Exception {
        String id = start(node("n1"), REPAIR, "");
        Execution former = turns.take();
        OperationRunner second = node("n2");
        second.poll();
        reachable.remove("n1");
        for (int i = 0; i < OperationRunner.SILENT_POLLS_MAX; i++) {
            assertEquals("n1", second.ledger().get(id).owner());
            second.poll();
        }

        assertEquals("in", turns.take().input());
        assertThrows(Execution.Abandoned.class, former::confirm);
        finish.countDown();
        Operation ended = awaitEnd(second, id);
        assertEquals(
                List.of(State.DONE, "n2", 2L),
                List.of(ended.state(), ended.owner(), ended.fence()));
        assertFalse(OperationStore.hasRunning(controller.state.keyValues()));
    }

    @Test
    void noDisruptiveStepIsTakenWithoutALeader() throws Exception {
        start(node("n1"), ROLLING_RESTART, "");
        controller.hasLeader = false;
        assertThrows(Execution.Abandoned.class, turns.take()::confirm);
    }

    @Test
    void aJobCanKeepItsTurnUntilThereIsALeaderAgain() throws Exception {
        start(node("n1"), OperationType.TOPIC_RESTORE, "copy");
        controller.hasLeader = false;
        FutureTask<Boolean> confirmed = new FutureTask<>(turns.take()::awaitConfirmation, true);
        Thread job = Thread.ofPlatform().start(confirmed);
        assertEquals(
                Thread.State.TIMED_WAITING,
                Polling.until(
                        job::getState,
                        state ->
                                state == Thread.State.TIMED_WAITING
                                        || state == Thread.State.TERMINATED,
                        Long.MAX_VALUE));

        controller.hasLeader = true;

        assertTrue(confirmed.get());
    }

    @Test
    void writesTheStoredFormat() throws Exception {
        String id = start(node("n1"), DECOMMISSION, "n3");
        assertEquals(
                Map.of("operations.running", STORED.replace("ID", id)),
                controller.state.keyValues().withPrefix("operations."));
    }

    @Test
    void aRestartedOwnerContinuesFromTheStoredFormat() throws Exception {
        controller.set(1, Map.of("operations.running", STORED));
        node("n1").poll();
        assertEquals("n3", turns.take().operation().subject());
    }

    @Test
    void aRestoredClusterContinuesNothingOfTheFormerOne() throws Exception {
        controller.set(1, Map.of("operations.running", STORED));
        features = ClusterFeatures.fixed(FeatureLevel.LATEST, new ClusterId("f".repeat(32)));
        OperationRunner runner = node("n1");
        assertEquals(List.of(), runner.ledger().conflicts(ROLLING_RESTART, ""));
        runner.poll();
        assertEquals(State.CANCELLED, runner.ledger().get("ID").state());
        assertFalse(
                runner.isExecuting("ID")
                        || OperationStore.hasRunning(controller.state.keyValues()));
    }

    @Test
    void theHistoryIsLimitedPerTypeAndOmitsRefusedRequests() throws Exception {
        OperationRunner runner = node("n1");
        runner.claim(ROLLING_RESTART, "", "ada", "").close();
        String repair = start(runner, REPAIR, "");
        runner.ledger().cancel(repair, "bob");
        for (int i = 0; i <= OperationStore.ENDED_PER_TYPE_MAX; i++) {
            runner.ledger().cancel(start(runner, CLUSTER_BACKUP, ""), "bob");
        }
        assertEquals(OperationStore.ENDED_PER_TYPE_MAX + 1, runner.ledger().list().size());
        assertEquals("Cancelled by bob", runner.ledger().get(repair).step().toString());
    }
}
