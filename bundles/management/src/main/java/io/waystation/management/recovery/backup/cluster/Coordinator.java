package io.waystation.management.recovery.backup.cluster;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.operation.Claim;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Job;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationRunner;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Starts runs when they are due or requested. An operation's input is the id of the run before it,
 * and each of its owners starts a run of its own. Thread-safe.
 */
final class Coordinator implements Job {
    private static final OperationType TYPE = OperationType.CLUSTER_BACKUP;

    /** Returns whether a node is directing a run. */
    private static final NodeCall<Activity, Activity> ACTIVITY =
            new NodeCall<>(
                            "backup.activity",
                            Activity.class,
                            Activity.class,
                            Duration.ofSeconds(10))
                    .readOnly();

    /** How long a due backup waits for every group to have a master, as after a restart. */
    private static final long SETTLE_NS = TimeUnit.MINUTES.toNanos(1);

    record Activity(boolean isActive) {}

    private final BackupNode node;

    private final OperationRunner runner;
    private volatile @Nullable RunExecution latest;

    /** Confined to the thread that polls. */
    private OptionalLong dueSinceNs = OptionalLong.empty();

    Coordinator(BackupNode node, OperationRunner runner) {
        this.node = node;
        this.runner = runner;
        node.calls().serve(ACTIVITY, _ -> new Activity(runner.executionsOf(TYPE) > 0));
    }

    /**
     * Fails a stalled run. Starts a run if this node is on duty and one is due. Call it every few
     * seconds.
     */
    void poll() {
        RunExecution own = latest;
        if (own != null) {
            own.failIfStalled();
        }
        KeyValues shared = node.shared().current();
        if (!Schedule.STORED.isIn(shared) || !node.isOnDuty().getAsBoolean() || !isDue(shared)) {
            dueSinceNs = OptionalLong.empty();
            return;
        }
        dueSinceNs = OptionalLong.of(dueSinceNs.orElse(System.nanoTime()));
        if (hasSettled(dueSinceNs.getAsLong())) {
            RunLedger seen = RunLedger.in(shared);
            ClusterRun _ = start("schedule", seen, ledger -> ledger.newest().equals(seen.newest()));
        }
    }

    private boolean isDue(KeyValues shared) {
        RunLedger ledger = RunLedger.in(shared);
        if (ledger.running().isPresent()) {
            return isOrphan(ledger.running().get());
        }
        long nowMs = node.clock().millis();
        return ledger.nextMs(Schedule.STORED.read(shared).orElseThrow(), nowMs)
                        .orElse(Long.MAX_VALUE)
                <= nowMs;
    }

    /** A run can outlast its operation, which a restore cancels and an old home never had. */
    private boolean isOrphan(ClusterRun run) {
        return runner.ledger().latest(TYPE, "").map(Operation::hasEnded).orElse(true)
                && !(node.calls().isReachable(run.coordinator())
                        && node.calls()
                                .call(run.coordinator(), ACTIVITY, new Activity(false))
                                .isActive());
    }

    private boolean hasSettled(long sinceNs) {
        try {
            return System.nanoTime() - sinceNs > SETTLE_NS
                    || BrokerGroup.allHaveMasters(node.groups().get());
        } catch (ManagementException | WaystationException e) {
            return false;
        }
    }

    /**
     * Starts a run at an operator's request.
     *
     * @throws ManagementException CONFLICT if one is in progress, INVALID if there is no schedule
     */
    ClusterRun startNow(String user) {
        node.shared().refresh();
        return start(
                user, RunLedger.in(node.shared().current()), ledger -> ledger.running().isEmpty());
    }

    private ClusterRun start(String user, RunLedger seen, Predicate<RunLedger> mayStart) {
        requireRestored();
        try (Claim claim =
                runner.claim(TYPE, "", user, seen.newest().map(ClusterRun::id).orElse(""))) {
            RunExecution run = addRun(mayStart);
            Operation _ = claim.proceed(execution -> execute(run, execution));
            return run.run();
        }
    }

    @Override
    public Status run(Execution execution) {
        long startNs = System.nanoTime();
        while (!hasSettled(startNs)) {
            execution.pause(Duration.ofSeconds(1));
        }
        requireRestored();
        execution.confirm();
        return execute(addRun(_ -> true), execution);
    }

    private Status execute(RunExecution run, Execution execution) {
        latest = run;
        run.execute();
        return observe(execution.operation(), execution.input(), node.shared().current())
                .filter(status -> status.state() != Operation.State.RUNNING)
                .orElseThrow(Execution.Abandoned::new);
    }

    @Override
    public Optional<Status> observe(Operation operation, String previousRun, KeyValues shared) {
        return RunLedger.in(shared)
                .newest()
                .filter(run -> !run.id().equals(previousRun))
                .map(Coordinator::status);
    }

    private static Status status(ClusterRun run) {
        ClusterRun.Progress copy = run.progress();
        return switch (run.state()) {
            case RUNNING ->
                    Status.running(
                            copy == null
                                    ? Text.EMPTY
                                    : Text.of(
                                            "BACKUP_STEP_COPYING",
                                            "Copying group {0} on node {1} ({2} of {3})",
                                            copy.group(),
                                            copy.node(),
                                            copy.groupsDone() + 1,
                                            copy.groups()));
            case DONE, UNCONFIRMED -> Status.done(run.message());
            case PARTIAL, FAILED -> Status.failed(run.message());
        };
    }

    @Override
    public void cancel(Operation operation, String user) {
        node.shared()
                .change(shared ->
                        RunLedger.STORED.changes(
                                RunLedger.in(shared)
                                        .interrupted(
                                                Status.cancelledBy(user).step(),
                                                node.clock().millis())));
    }

    private void requireRestored() {
        if (node.isRestoring().getAsBoolean()) {
            throw Rejection.RESTORE_IN_PROGRESS.exception();
        }
    }

    /** Adds a run to the history, which fences any that is still in progress. */
    private RunExecution addRun(Predicate<RunLedger> mayStart) {
        AtomicReference<RunExecution> added = new AtomicReference<>();
        node.shared()
                .change(shared -> {
                    Optional<Schedule> schedule = Schedule.STORED.read(shared);
                    if (schedule.isEmpty()) {
                        throw Rejection.NO_BACKUP_TARGET.exception();
                    }
                    RunLedger ledger = RunLedger.in(shared);
                    if (!mayStart.test(ledger)) {
                        throw Rejection.BACKUP_IN_PROGRESS.exception();
                    }
                    long nowMs = node.clock().millis();
                    RunLedger next =
                            ledger.interrupted(
                                            Text.of(
                                                    "BACKUP_COORDINATOR_LOST",
                                                    "The coordinator was lost; node {0}"
                                                            + " started a new backup",
                                                    node.id()),
                                            nowMs)
                                    .start(node.id(), nowMs);
                    added.set(
                            new RunExecution(
                                    node,
                                    schedule.get(),
                                    next.runs().getLast(),
                                    runner::isStopping));
                    return RunLedger.STORED.changes(next);
                });
        return Objects.requireNonNull(added.get());
    }
}
