package io.waystation.management.recovery.backup.cluster;

import io.waystation.controller.KeyValues;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.GroupBackups;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.recovery.backup.repository.BackupRepository;
import io.waystation.management.recovery.backup.repository.GroupCopy;
import io.waystation.management.recovery.backup.repository.GroupUpload;
import io.waystation.spi.GroupName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Copies this node's replicas to the target for a coordinator, one at a time. A copy stops when its
 * run is no longer in progress. Thread-safe.
 */
final class GroupCopier implements AutoCloseable {
    /** Starts a copy unless it has started, waits up to a second for its end, and reports on it. */
    static final NodeCall<Request, Status> COPY =
            new NodeCall<>("backup.copy", Request.class, Status.class);

    private static final Logger LOG = LoggerFactory.getLogger(GroupCopier.class);
    private static final long CLOSE_S_MAX = 10;

    /** The order to copy a group. {@code base} is its copy in the newest backup, if it has one. */
    record Request(String run, String group, @Nullable GroupCopy base) {}

    /**
     * The state of a copy. A copy that failed responds with an error instead.
     *
     * @param steps increases for as long as the copy makes progress
     * @param result null until the copy is complete
     */
    record Status(long steps, long bytesDone, long bytesTotal, @Nullable GroupCopy result) {}

    private record Job(Request request, AtomicReference<Status> status, Future<GroupCopy> result) {}

    private final BackupNode node;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    task -> Thread.ofPlatform().daemon().name("backup-copy").unstarted(task));
    private volatile @Nullable Job latest;

    GroupCopier(BackupNode node) {
        this.node = node;
        node.calls().serve(COPY, this::poll);
    }

    private Status poll(Request request) {
        Job job = latest;
        if (job == null || !job.request().equals(request)) {
            job = start(request);
        }
        try {
            return new Status(0, 0, 0, job.result().get(1, TimeUnit.SECONDS));
        } catch (TimeoutException running) {
            return Objects.requireNonNull(job.status().get());
        } catch (ExecutionException e) {
            throw new ManagementException(
                    Reason.FAILED,
                    RunExecution.describe(e.getCause() == null ? e : e.getCause()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
    }

    private Job start(Request request) {
        node.shared().refresh();
        KeyValues shared = node.shared().current();
        requireRunning(shared, request);
        Schedule schedule = Schedule.STORED.read(shared).orElseThrow();
        AtomicReference<Status> status = new AtomicReference<>(new Status(0, 0, 0, null));
        Job job = new Job(request, status, thread.submit(() -> copy(request, schedule, status)));
        latest = job;
        return job;
    }

    private GroupCopy copy(Request request, Schedule schedule, AtomicReference<Status> status) {
        KeyValues[] checked = {KeyValues.EMPTY};
        Runnable checkRunning =
                () -> {
                    KeyValues shared = node.shared().current();
                    if (thread.isShutdown() || shared.revision() != checked[0].revision()) {
                        requireRunning(shared, request);
                        checked[0] = shared;
                    }
                };
        try (BackupRepository repository = node.open(schedule.target()).retrying(checkRunning)) {
            GroupUpload upload =
                    new GroupUpload(
                            node.series(repository, schedule),
                            request.run(),
                            Optional.ofNullable(request.base()));
            BackupProgress progress =
                    (bytes, total) -> {
                        checkRunning.run();
                        status.updateAndGet(
                                last -> new Status(last.steps() + 1, bytes, total, null));
                    };
            return upload.finish(
                    node.broker()
                            .service(GroupBackups.class)
                            .backup(new GroupName(request.group()), upload, progress));
        }
    }

    private void requireRunning(KeyValues shared, Request request) {
        if (thread.isShutdown()) {
            throw stopping();
        }
        if (!RunLedger.in(shared).isRunning(request.run())) {
            throw Rejection.BACKUP_CANCELLED.exception();
        }
    }

    private static ManagementException stopping() {
        return Rejection.SHUTTING_DOWN.exception();
    }

    @Override
    public void close() {
        // The thread is not interrupted, because that would close the store's file channels.
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                LOG.warn("A backup is still running at shutdown; it is incomplete");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
