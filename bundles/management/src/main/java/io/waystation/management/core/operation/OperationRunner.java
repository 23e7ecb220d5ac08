package io.waystation.management.core.operation;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.feature.Duty;
import io.waystation.management.core.operation.OperationStore.Entry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Executes the operations that this node owns, and takes over those whose owner is lost. A wrong
 * suspicion is harmless, because the fence stops the former owner. Thread-safe.
 */
public final class OperationRunner implements AutoCloseable {
    /** The number of consecutive polls without a response after which an owner counts as lost. */
    static final int SILENT_POLLS_MAX = 3;

    /** Limits the threads, also those that a hung mount never releases. */
    private static final int EXECUTIONS_PER_TYPE_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(OperationRunner.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final OperationLedger ledger;
    private final String self;
    private final Duty duty;
    private final Predicate<Operation> isExecutedByOwner;
    private final Map<String, Execution> executions = new ConcurrentHashMap<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofPlatform().daemon().name("operation").factory());

    /** By operation id. Confined to the thread that polls. */
    private final Map<String, Integer> silentPolls = new HashMap<>();

    /**
     * Creates the runner.
     *
     * @param isExecutedByOwner asks the owner, and throws a {@link ManagementException} if it does
     *     not respond
     */
    OperationRunner(
            OperationLedger ledger,
            String self,
            Duty duty,
            Predicate<Operation> isExecutedByOwner) {
        this.ledger = ledger;
        this.self = self;
        this.duty = duty;
        this.isExecutedByOwner = isExecutedByOwner;
    }

    public OperationLedger ledger() {
        return ledger;
    }

    /**
     * Creates an operation that this node owns. The caller must close the result.
     *
     * @param input what the job needs to continue on another node; it is stored unencrypted
     * @throws ManagementException CONFLICT if a lock is taken, FAILED if the controller has no
     *     leader
     */
    public Claim claim(OperationType type, String subject, String user, String input) {
        if (executionsOf(type) >= EXECUTIONS_PER_TYPE_MAX) {
            throw Reason.CONFLICT.because(
                    "OPERATION_LIMIT",
                    "Node {0} already runs {1} operations of this kind",
                    self,
                    EXECUTIONS_PER_TYPE_MAX);
        }
        Entry entry = ledger.draft(type, subject, user, input, self);
        Execution execution = reserve(entry);
        try {
            ledger.add(entry);
            return new Claim(this, execution);
        } catch (RuntimeException e) {
            release(execution);
            throw e;
        }
    }

    /** Returns how many operations of a type this node is claiming or executing. */
    public long executionsOf(OperationType type) {
        return executions.values().stream().filter(each -> each.operation().type() == type).count();
    }

    /** Returns whether this node is stopping. */
    public boolean isStopping() {
        return stopping.getCount() == 0;
    }

    boolean isExecuting(String id) {
        return executions.containsKey(id);
    }

    /**
     * Resumes this node's operations, and if it is on duty, those of lost owners. Call it every few
     * seconds.
     */
    void poll() {
        List<Entry> unfinished = ledger.unfinished();
        silentPolls
                .keySet()
                .retainAll(unfinished.stream().map(entry -> entry.operation().id()).toList());
        for (Entry entry : unfinished) {
            Operation operation = entry.operation();
            if (!isExecuting(operation.id())
                    && (operation.owner().equals(self)
                            || (duty.isOnDuty() && isOwnerLost(operation)))) {
                takeOver(entry);
            }
        }
    }

    private boolean isOwnerLost(Operation operation) {
        try {
            boolean isExecuted = isExecutedByOwner.test(operation);
            silentPolls.remove(operation.id());
            return !isExecuted;
        } catch (ManagementException noResponse) {
            return silentPolls.merge(operation.id(), 1, Integer::sum) >= SILENT_POLLS_MAX;
        }
    }

    private void takeOver(Entry entry) {
        Operation seen = entry.operation();
        Execution execution = reserve(entry.with(seen.assignedTo(self)));
        boolean isAssigned = false;
        try {
            isAssigned = ledger.assign(seen, self);
        } finally {
            if (!isAssigned) {
                release(execution);
            }
        }
        if (isAssigned) {
            LOG.info(
                    "{} ({}) continues on this node; its owner was {}",
                    seen.title(),
                    seen.id(),
                    seen.owner());
            launch(execution, ledger.job(seen));
        }
    }

    /** Counts an execution before the ledger names this node, so that nobody finds it abandoned. */
    private Execution reserve(Entry entry) {
        Execution execution = new Execution(ledger, entry, stopping);
        executions.put(entry.operation().id(), execution);
        return execution;
    }

    void launch(Execution execution, Job job) {
        try {
            threads.execute(() -> {
                try {
                    execution.run(job);
                } finally {
                    release(execution);
                }
            });
        } catch (RejectedExecutionException closed) {
            release(execution);
        }
    }

    void release(Execution execution) {
        executions.remove(execution.operation().id());
    }

    /** Abandons this node's operations, which another node or the next start then continues. */
    @Override
    public void close() {
        stopping.countDown();
        threads.shutdown();
        // An interrupt is the last resort, because it closes any file that a job is writing.
        if (!awaitJobs()) {
            threads.shutdownNow();
            if (!awaitJobs()) {
                LOG.warn("An operation is still running at shutdown");
            }
        }
    }

    private boolean awaitJobs() {
        try {
            return threads.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
