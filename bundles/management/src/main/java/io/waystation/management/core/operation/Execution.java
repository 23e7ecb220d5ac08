package io.waystation.management.core.operation;

import io.waystation.management.ManagementException;
import io.waystation.management.core.operation.OperationStore.Entry;
import io.waystation.spi.text.Text;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * One owner's turn at an operation. Confined to the job's thread. Its methods throw {@link
 * Abandoned} once the job must stop; a job lets that pass.
 */
public final class Execution {
    private static final Logger LOG = LoggerFactory.getLogger(Execution.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final OperationLedger ledger;
    private final Entry entry;
    private final CountDownLatch stopping;
    private Text step;
    private boolean isStepStored = true;

    /**
     * Ends a turn without a result. Unless the operation has ended, it then gets an owner again.
     */
    public static final class Abandoned extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    Execution(OperationLedger ledger, Entry entry, CountDownLatch stopping) {
        this.ledger = ledger;
        this.entry = entry;
        this.stopping = stopping;
        step = entry.operation().step();
    }

    /** Returns the operation as it was at the start of this turn. */
    public Operation operation() {
        return entry.operation();
    }

    /** Returns the text that was given to {@link OperationRunner#claim}. */
    public String input() {
        return entry.input();
    }

    private boolean isStopping() {
        return stopping.getCount() == 0;
    }

    /** Stops the job if this node knows that its turn is over. Does not block. */
    public void check() {
        if (isStopping()
                || ledger.unfinished().stream()
                        .noneMatch(each -> each.operation().continues(operation()))) {
            throw new Abandoned();
        }
    }

    /** Waits, and then does a {@link #check}. */
    public void pause(Duration duration) {
        try {
            boolean _ = stopping.await(duration.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Abandoned();
        }
        check();
    }

    /** Shows a step, if the controller has a leader. Each new text is a write of the controller. */
    public void report(Text next) {
        if (!next.equals(step)) {
            LOG.info("{}: {}", operation().title(), next);
            step = next;
            isStepStored = false;
        }
        isStepStored = isStepStored || store(Status.running(step));
    }

    /**
     * Proves to the controller that this node is still the owner. Call it before a disruptive step.
     */
    public void confirm() {
        if (!store(Status.running(step))) {
            throw new Abandoned();
        }
    }

    /**
     * Like {@link #confirm}, but waits for a controller leader. It suits a job whose next step does
     * not depend on earlier checks, and that is costly to begin again.
     */
    public void awaitConfirmation() {
        awaitStored(Status.running(step));
    }

    private void awaitStored(Status status) {
        while (!store(status)) {
            pause(RETRY_INTERVAL);
        }
    }

    void run(Job job) {
        try {
            Status result = resultOf(job);
            // A failure during the shutdown is only its side effect.
            check();
            if (result.state() == Operation.State.FAILED) {
                LOG.warn("{} failed: {}", operation().title(), result.step());
            } else {
                LOG.info("{} ended as {}. {}", operation().title(), result.state(), result.step());
            }
            awaitStored(result);
        } catch (Abandoned | InterruptedException e) {
            LOG.debug("This node no longer executes operation {}", operation().id());
        }
    }

    private Status resultOf(Job job) throws InterruptedException {
        try {
            return job.run(this);
        } catch (Abandoned e) {
            throw e;
        } catch (ManagementException e) {
            return Status.failed(e.text());
        } catch (RuntimeException | LinkageError e) {
            check();
            LOG.error("Unexpected error in operation {}", operation().id(), e);
            return Status.failed(Text.plain(e.toString()));
        }
    }

    /** Returns false if the controller has not confirmed the write. */
    private boolean store(Status status) {
        try {
            if (isStopping() || !ledger.record(operation(), status)) {
                throw new Abandoned();
            }
            return true;
        } catch (ManagementException e) {
            LOG.debug(
                    "Failed to store the status of operation {}: {}",
                    operation().id(),
                    e.getMessage());
            return false;
        }
    }
}
