package io.waystation.drlink.stream;

import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Appends the primary's records to a mirror's log without waiting for the previous ones to commit.
 * The uncommitted records are limited, so memory use does not depend on the lag. Thread-safe, but
 * only one thread may append.
 */
public final class MirrorAppender {
    private static final int UNCOMMITTED_BYTES_MAX = 8 << 20;
    private static final int UNCOMMITTED_APPENDS_MAX = 128;
    private static final long COMMIT_TIMEOUT_MS = 15_000;

    private final SiteAuthority authority;
    private final LogPoint start;
    private final Runnable onProgress;
    private LogPoint received;
    private LogPoint committed;
    private int uncommittedAppends;
    private long progressNs;
    private @Nullable Throwable failure;

    /**
     * Creates an appender.
     *
     * @param start the end of the mirror's committed log
     * @param onProgress called by {@link #append} if the mirror has committed records or is caught
     *     up
     */
    public MirrorAppender(SiteAuthority authority, LogPoint start, Runnable onProgress) {
        this.authority = authority;
        this.start = start;
        this.onProgress = onProgress;
        received = start;
        committed = start;
    }

    /** Returns the end of the records that have been passed to {@link #append}. */
    public synchronized LogPoint received() {
        return received;
    }

    /**
     * Appends the next records, if any. Blocks while too many are uncommitted.
     *
     * @throws WaystationException if an earlier append has failed or does not commit
     */
    public void append(List<BatchRecord> records) {
        LogPoint after;
        boolean isWorking;
        synchronized (this) {
            await(() ->
                    uncommittedAppends < UNCOMMITTED_APPENDS_MAX
                            && received.bytes() - committed.bytes() < UNCOMMITTED_BYTES_MAX);
            after = received;
            isWorking = !committed.equals(start) || (records.isEmpty() && uncommittedAppends == 0);
        }
        if (isWorking) {
            onProgress.run();
        }
        if (!records.isEmpty()) {
            CompletableFuture<LogPoint> result = authority.append(after, records);
            LogPoint end = after;
            for (BatchRecord record : records) {
                end = end.after(record);
            }
            track(end, result);
        }
    }

    private synchronized void track(LogPoint end, CompletableFuture<LogPoint> result) {
        received = end;
        if (uncommittedAppends++ == 0) {
            progressNs = System.nanoTime();
        }
        var _ = result.whenComplete((_, cause) -> completed(end, cause));
    }

    private synchronized void completed(LogPoint end, @Nullable Throwable cause) {
        uncommittedAppends--;
        progressNs = System.nanoTime();
        if (failure == null) {
            failure = cause;
            committed = cause == null ? end : committed;
        }
        notifyAll();
    }

    /** Waits until all appended records are committed, and fails like {@link #append}. */
    public synchronized void drain() {
        await(() -> uncommittedAppends == 0);
    }

    /**
     * Returns the end of the committed records, as soon as it differs from {@code known} or the
     * timeout has expired.
     */
    synchronized LogPoint awaitCommit(LogPoint known, long timeoutMs) {
        long leftNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long deadlineNs = System.nanoTime() + leftNs;
        while (committed.equals(known) && leftNs > 0) {
            waitNs(leftNs);
            leftNs = deadlineNs - System.nanoTime();
        }
        return committed;
    }

    private synchronized void await(BooleanSupplier condition) {
        while (true) {
            if (failure != null) {
                throw failure instanceof WaystationException known
                        ? known
                        : new WaystationException(Category.ERROR, failure.toString(), failure);
            }
            long leftNs =
                    TimeUnit.MILLISECONDS.toNanos(COMMIT_TIMEOUT_MS)
                            - (System.nanoTime() - progressNs);
            if (uncommittedAppends > 0 && leftNs <= 0) {
                throw new WaystationException(
                        Category.RETRY,
                        "The mirror has committed nothing for " + COMMIT_TIMEOUT_MS + " ms");
            }
            if (condition.getAsBoolean()) {
                return;
            }
            waitNs(leftNs);
        }
    }

    private synchronized void waitNs(long timeoutNs) {
        try {
            TimeUnit.NANOSECONDS.timedWait(this, timeoutNs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WaystationException(Category.RETRY, "Interrupted", e);
        }
    }
}
