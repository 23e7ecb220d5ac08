package io.waystation.store.lmdb.size;

import io.waystation.internal.store.QueueIndex;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The sizes of a store's queues. A background <em>pass</em> counts the messages that the cache
 * lacks, and renews the cache. It starts when an incomplete size is first used, and whenever the
 * log has grown enough, so a slave is ready when it becomes master. Thread-safe.
 */
public final class QueueSizes {
    private static final Logger log = LoggerFactory.getLogger(QueueSizes.class);

    /** The growth of the log between passes, which is what a crash leaves to be counted. */
    private static final long PASS_BYTES = 256 << 20;

    /** The further growth for each queue, so that the cache stays a small part of all writes. */
    private static final long PASS_BYTES_PER_QUEUE = 32 << 10;

    /** A smaller growth is counted so quickly that it is not worth a write of the cache. */
    private static final long SAVE_BYTES_MIN = 4 << 20;

    /** A pass works and pauses for this long in turns, to leave the disk to other work. */
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final SizeFile file;
    private final Supplier<List<Long>> storedQueues;
    private final LongFunction<QueueIndex> indexes;
    private final ScheduledExecutorService executor;
    private final Map<Long, QueueSize> sizes = new ConcurrentHashMap<>();
    private final AtomicBoolean isPassRunning = new AtomicBoolean();

    /** Ordered by position, so that interleaved queues share their reads from the disk. */
    private final PriorityQueue<Uncounted> uncounted =
            new PriorityQueue<>(Comparator.comparingLong(Uncounted::position));

    private volatile boolean hasStarted;
    private volatile long appliedPosition;
    private volatile long savedPosition;

    private record Uncounted(long queue, long position) {}

    /**
     * Loads the cache.
     *
     * @param storedQueues lists the queues that have ever had a message in LMDB
     * @param executor a single thread, whose shutdown ends a pass
     */
    public QueueSizes(
            Path directory,
            long appliedPosition,
            Supplier<List<Long>> storedQueues,
            LongFunction<QueueIndex> indexes,
            ScheduledExecutorService executor) {
        this.file = new SizeFile(directory);
        this.appliedPosition = appliedPosition;
        this.storedQueues = storedQueues;
        this.indexes = indexes;
        this.executor = executor;
        this.savedPosition =
                Math.min(
                        appliedPosition,
                        file.read((queue, cached) ->
                                sizes.put(queue, new QueueSize(cached, this::startFirstPass))));
    }

    /** Returns the size of a queue, to which the caller adds the messages from an offset on. */
    public QueueSize open(long queue, long nextOffset) {
        QueueSize size =
                sizes.computeIfAbsent(
                        queue, _ -> new QueueSize(new SizeHistogram(), this::startFirstPass));
        size.open(nextOffset);
        return size;
    }

    /** Notes the end of the applied log, and starts a pass if one is due. Does not block. */
    public void applied(long position) {
        appliedPosition = position;
        if (position - savedPosition > PASS_BYTES + PASS_BYTES_PER_QUEUE * sizes.size()) {
            startPass();
        }
    }

    /** Forgets all messages, because the store is emptied and continues at a position. */
    public synchronized void reset(long position) {
        file.delete();
        uncounted.clear();
        sizes.values().forEach(QueueSize::reset);
        appliedPosition = position;
        savedPosition = position;
    }

    /** Renews the cache, unless it lacks little. */
    public synchronized void save() {
        long position = appliedPosition;
        if (position - savedPosition >= SAVE_BYTES_MIN) {
            // An incomplete cache keeps its position, so that a pass is due after the next start.
            boolean isComplete = hasStarted && uncounted.isEmpty();
            savedPosition = isComplete ? position : savedPosition;
            file.write(savedPosition, sizes);
        }
    }

    private void startFirstPass() {
        if (!hasStarted) {
            startPass();
        }
    }

    private void startPass() {
        if (isPassRunning.compareAndSet(false, true)) {
            schedule(this::findUncounted, 0);
        }
    }

    private void findUncounted() {
        hasStarted = true;
        for (long queue : storedQueues.get()) {
            QueueIndex index = indexes.apply(queue);
            // The first search may read every segment, which must not wait for a failover.
            long _ = index.minOffset();
            if (!index.isMeasured()) {
                uncounted.add(new Uncounted(queue, 0));
            }
        }
    }

    private void countSome() {
        long startNs = System.nanoTime();
        while (!uncounted.isEmpty() && System.nanoTime() - startNs < STEP_NS) {
            long queue = uncounted.remove().queue;
            QueueSize size = Objects.requireNonNull(sizes.get(queue));
            long position = size.countSome(indexes.apply(queue));
            if (!size.isMeasured()) {
                uncounted.add(new Uncounted(queue, position));
            }
        }
    }

    private synchronized void run(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException failed) {
            log.warn("Failed to measure a queue; its size stays unknown: {}", failed.toString());
        }
        if (uncounted.isEmpty()) {
            save();
            isPassRunning.set(false);
        } else {
            schedule(this::countSome, STEP_NS);
        }
    }

    private void schedule(Runnable step, long delayNs) {
        try {
            Future<?> _ = executor.schedule(() -> run(step), delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            log.debug("Measuring the queues is postponed to the next start");
        }
    }
}
