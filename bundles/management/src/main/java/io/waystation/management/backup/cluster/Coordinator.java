package io.waystation.management.backup.cluster;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.rpc.NodeCall;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Starts runs on this node: when one is due or requested, or when the coordinator of the current
 * one is lost. Thread-safe.
 */
final class Coordinator implements AutoCloseable {
    /** Returns whether a node is directing a run. */
    private static final NodeCall<Activity, Activity> ACTIVITY =
            new NodeCall<>(
                            "backup.activity",
                            Activity.class,
                            Activity.class,
                            Duration.ofSeconds(10))
                    .readOnly();

    private static final int UNREACHABLE_POLLS_MAX = 3;

    /** How long a due backup waits for every group to have a master, as after a restart. */
    private static final long SETTLE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long CLOSE_S_MAX = 5;

    record Activity(boolean isActive) {}

    private final BackupNode node;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    task -> Thread.ofPlatform().daemon().name("backup-run").unstarted(task));

    /** The number of runs that this node is claiming, directing or has queued. */
    private final AtomicInteger active = new AtomicInteger();

    private volatile @Nullable RunExecution latest;

    // The following fields are confined to the thread that polls.
    private int unreachablePolls;
    private OptionalLong dueSinceNs = OptionalLong.empty();

    Coordinator(BackupNode node) {
        this.node = node;
        node.calls().serve(ACTIVITY, _ -> new Activity(active.get() > 0));
    }

    /**
     * Fails a stalled run. Starts a run if this node is on duty and one is due or abandoned. Call
     * it every few seconds.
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
        if (System.nanoTime() - dueSinceNs.getAsLong() > SETTLE_NS || haveAllMasters()) {
            Optional<String> seen = RunLedger.in(shared).newest().map(ClusterRun::id);
            boolean isTakeover = RunLedger.in(shared).running().isPresent();
            ClusterRun unused =
                    start(
                            ledger ->
                                    ledger.newest().map(ClusterRun::id).equals(seen)
                                            && ledger.running().isPresent() == isTakeover);
        }
    }

    private boolean isDue(KeyValues shared) {
        RunLedger ledger = RunLedger.in(shared);
        if (ledger.running().isPresent()) {
            return isLost(ledger.running().get().coordinator());
        }
        unreachablePolls = 0;
        long nowMs = node.clock().millis();
        return ledger.nextMs(Schedule.STORED.read(shared).orElseThrow(), nowMs)
                        .orElse(Long.MAX_VALUE)
                <= nowMs;
    }

    private boolean isLost(String coordinator) {
        try {
            boolean isActive =
                    node.calls().call(coordinator, ACTIVITY, new Activity(false)).isActive();
            unreachablePolls = 0;
            return !isActive;
        } catch (ManagementException e) {
            return ++unreachablePolls >= UNREACHABLE_POLLS_MAX;
        }
    }

    private boolean haveAllMasters() {
        try {
            return BrokerGroup.allHaveMasters(node.groups().get());
        } catch (ManagementException | WaystationException e) {
            return false;
        }
    }

    /**
     * Starts a run at an operator's request.
     *
     * @throws ManagementException CONFLICT if one is in progress, INVALID if there is no schedule
     */
    ClusterRun startNow() {
        return start(ledger -> ledger.running().isEmpty());
    }

    private ClusterRun start(Predicate<RunLedger> mayStart) {
        if (node.isRestoring().getAsBoolean()) {
            throw new ManagementException(
                    Reason.CONFLICT, "A restore is in progress; retry when it has finished");
        }
        // Count the run before claiming it, so that no other node considers it abandoned.
        active.incrementAndGet();
        boolean isQueued = false;
        try {
            Claim claim = claim(mayStart);
            RunExecution execution =
                    new RunExecution(node, claim.schedule(), claim.run(), thread::isShutdown);
            latest = execution;
            thread.execute(
                    () -> {
                        try {
                            execution.execute();
                        } finally {
                            active.decrementAndGet();
                        }
                    });
            isQueued = true;
            return claim.run();
        } finally {
            if (!isQueued) {
                active.decrementAndGet();
            }
        }
    }

    private record Claim(Schedule schedule, ClusterRun run) {}

    private Claim claim(Predicate<RunLedger> mayStart) {
        AtomicReference<Claim> claim = new AtomicReference<>();
        node.shared()
                .change(
                        shared -> {
                            Schedule schedule =
                                    Schedule.STORED
                                            .read(shared)
                                            .orElseThrow(
                                                    () ->
                                                            new ManagementException(
                                                                    Reason.INVALID,
                                                                    "The cluster has no backup"
                                                                        + " target; set the backup"
                                                                        + " schedule first"));
                            RunLedger ledger = RunLedger.in(shared);
                            if (!mayStart.test(ledger)) {
                                throw new ManagementException(
                                        Reason.CONFLICT,
                                        "Another backup is in progress; retry later");
                            }
                            long nowMs = node.clock().millis();
                            RunLedger next =
                                    ledger.interrupted(
                                                    "The coordinator was lost; node "
                                                            + node.id()
                                                            + " started a new backup",
                                                    nowMs)
                                            .start(node.id(), nowMs);
                            claim.set(new Claim(schedule, next.runs().getLast()));
                            return RunLedger.STORED.changes(next);
                        });
        return Objects.requireNonNull(claim.get());
    }

    /** Abandons the run in progress, which another node or the next start then takes over. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            boolean unused = thread.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
