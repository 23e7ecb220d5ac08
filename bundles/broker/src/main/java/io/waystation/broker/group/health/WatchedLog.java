package io.waystation.broker.group.health;

import io.waystation.internal.health.DiskActivity;
import io.waystation.internal.health.FsyncProgress;
import io.waystation.spi.GroupName;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.LogMeta;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A {@link MessageLog} decorator that counts the appends and fsyncs in flight. The threading rules
 * of {@link MessageLog} apply, except that {@link #activities} and {@link #fsyncs} are thread-safe
 * and never block.
 */
public final class WatchedLog implements MessageLog {
    private final MessageLog log;
    private final LongSupplier heldIndex;
    private final Operations appends;
    private final Operations fsyncs;
    private final NodeClock clock;

    /** The total duration of the completed fsyncs. Guarded by this, to match their count. */
    private long fsyncsNs;

    /**
     * Wraps a log.
     *
     * @param heldIndex the last committed frame that was held for the mirror site. It counts as
     *     applied, so that the strategy never truncates it
     */
    public WatchedLog(GroupName group, MessageLog log, LongSupplier heldIndex, NodeClock clock) {
        this.clock = clock;
        this.log = log;
        this.heldIndex = heldIndex;
        this.appends = new Operations("a write to the log of group " + group);
        this.fsyncs = new Operations("an fsync of the log of group " + group);
    }

    /**
     * Returns a sample of the log's append and fsync counters, from which a stalled disk can be
     * detected.
     */
    public List<DiskActivity> activities() {
        return List.of(appends.sample(), fsyncs.sample());
    }

    /** Returns the number and duration of the fsyncs, from which a slow disk can be detected. */
    public synchronized FsyncProgress fsyncs() {
        DiskActivity now = fsyncs.sample();
        return new FsyncProgress(now.isWaiting(), now.completed(), fsyncsNs);
    }

    @Override
    public void append(List<LogFrame> frames) {
        appends.started.incrementAndGet();
        try {
            log.append(frames);
        } finally {
            appends.completed.incrementAndGet();
        }
    }

    @Override
    public void force(Runnable durable) {
        fsyncs.started.incrementAndGet();
        long startNs = clock.monotonicNs();
        try {
            log.force(() -> {
                onFsynced(clock.monotonicNs() - startNs);
                durable.run();
            });
        } catch (RuntimeException e) {
            // Count all fsyncs as completed, so that this failure is not also reported as a stalled
            // disk. A failed fsync stops the replica.
            fsyncs.completed.set(fsyncs.started.get());
            throw e;
        }
    }

    private synchronized void onFsynced(long durationNs) {
        fsyncsNs += durationNs;
        fsyncs.completed.incrementAndGet();
    }

    @Override
    public LogBounds bounds() {
        return log.bounds();
    }

    @Override
    public long appliedIndex() {
        return Math.max(log.appliedIndex(), heldIndex.getAsLong());
    }

    @Override
    public void truncateSuffix(long lastIndexKept) {
        log.truncateSuffix(lastIndexKept);
    }

    @Override
    public void truncatePrefix(long firstIndexKept) {
        log.truncatePrefix(firstIndexKept);
    }

    @Override
    public void reset(long nextIndex, long nextPosition) {
        log.reset(nextIndex, nextPosition);
    }

    @Override
    public @Nullable LogFrame read(long index) {
        return log.read(index);
    }

    @Override
    public long indexOf(long position) {
        return log.indexOf(position);
    }

    @Override
    public LogMeta meta() {
        return log.meta();
    }

    private record Operations(String name, AtomicLong started, AtomicLong completed) {
        Operations(String name) {
            this(name, new AtomicLong(), new AtomicLong());
        }

        DiskActivity sample() {
            long done = completed.get();
            return new DiskActivity(name, started.get() > done, done);
        }
    }
}
