package io.waystation.store.lmdb;

import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.index.QueueRun;
import io.waystation.store.lmdb.index.Run;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.size.QueueSize;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * The index of one queue, which maps offsets to log positions. Entries are grouped into runs of
 * consecutive offsets. The most recent runs are in memory, newest first, and the rest are in LMDB.
 * The applying thread adds messages, the flusher thread removes runs that are in LMDB, and any
 * thread may read.
 */
final class LmdbQueueIndex implements QueueIndex {
    private static final long UNKNOWN = -1;
    private static final VarHandle NEWEST;

    static {
        try {
            NEWEST =
                    MethodHandles.lookup()
                            .findVarHandle(LmdbQueueIndex.class, "newest", QueueRun.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    private final long queue;
    private final LogSources sources;
    private final QueueSize size;
    private volatile @Nullable QueueRun newest;

    /**
     * The offset after this queue's last message in LMDB. It is updated before the flushed index
     * entries are removed from memory.
     */
    private volatile long storedNext;

    /** The offset below which messages are unreadable, whether or not they are still stored. */
    private volatile long firstOffset;

    private volatile @Nullable CachedMinOffset cachedMin;

    /**
     * The segment in which the last lookup found index entries of this queue. The next lookup
     * searches it first.
     */
    private volatile @Nullable Segment hint;

    /** A position before which this queue has no readable message, so that searches start there. */
    private volatile long emptyBefore = UNKNOWN;

    LmdbQueueIndex(
            long queue, long firstOffset, long storedNext, LogSources sources, QueueSize size) {
        this.queue = queue;
        this.firstOffset = firstOffset;
        this.storedNext = storedNext;
        this.sources = sources;
        this.size = size;
    }

    long queue() {
        return queue;
    }

    long firstOffset() {
        return firstOffset;
    }

    /**
     * Raises the first offset, at most to the next offset, and returns its new value. Only the
     * applying thread may call this method.
     */
    long raiseFirstOffset(long offset) {
        long raised = Math.max(firstOffset, Math.min(offset, nextOffset()));
        firstOffset = raised;
        return raised;
    }

    /**
     * Adds a message, which becomes visible when its frame is published. Only the applying thread
     * may call this method.
     */
    void add(Generation generation, long offset, long position, int tagsHash, int bytes) {
        size.add(offset, bytes);
        QueueRun run = newest;
        if (run != null && run.generation() == generation.number() && run.endOffset() == offset) {
            run.add(position, tagsHash);
            return;
        }
        QueueRun added;
        do {
            run = newest;
            long next = run == null ? storedNext : run.endOffset();
            Check.that(offset >= next, "offset %s before the queue's end %s", offset, next);
            added = new QueueRun(queue, generation.number(), offset, next, run);
            added.add(position, tagsHash);
        } while (!NEWEST.compareAndSet(this, run, added));
        generation.addRun(added);
    }

    /** Removes a run of index entries from memory once it and all older runs are in LMDB. */
    void evict(QueueRun stored) {
        storedNext = Math.max(storedNext, stored.endOffset());
        if (NEWEST.compareAndSet(this, stored, (QueueRun) null)) {
            return;
        }
        for (QueueRun run = newest; run != null; run = run.older()) {
            if (run.older() == stored) {
                run.unlinkOlder();
                return;
            }
        }
    }

    /** Clears the index after a store reset. */
    void reset() {
        newest = null;
        storedNext = 0;
        firstOffset = 0;
        cachedMin = null;
        hint = null;
        emptyBefore = 0;
    }

    @Override
    public long nextOffset() {
        // The order of these two reads matters. Reading the gap first ensures that a reader that
        // sees a log gap also sees all messages that were applied before it.
        long gapEnd = sources.gaps().end();
        return Math.max(gapEnd, end());
    }

    /** Returns the offset after the last applied message. */
    private long end() {
        long applied = sources.progress().appliedPosition();
        for (QueueRun run = newest; run != null; run = run.older()) {
            int count = run.count();
            while (count > 0 && run.position(count - 1) >= applied) {
                count--;
            }
            if (count > 0) {
                return run.firstOffset() + count;
            }
            if (run.older() == null) {
                return run.previousEndOffset();
            }
        }
        return storedNext;
    }

    @Override
    public long bytesFrom(long offset) {
        return offset >= end() ? 0 : size.bytesFrom(offset, minOffset());
    }

    @Override
    public boolean isMeasured() {
        return size.isMeasured();
    }

    @Override
    public boolean isInMemory(long offset) {
        QueueRun oldest = newest;
        while (oldest != null && oldest.older() != null && offset < oldest.firstOffset()) {
            oldest = oldest.older();
        }
        return offset >= nextOffset() || (oldest != null && offset >= oldest.firstOffset());
    }

    @Override
    public long minOffset() {
        long first = firstOffset;
        long trimmed = sources.progress().trimmedPosition();
        long next = nextOffset();
        CachedMinOffset cached = cachedMin;
        if (cached != null
                && cached.trimmedPosition == trimmed
                && cached.firstOffset == first
                && (cached.offset < cached.nextOffset || cached.nextOffset == next)) {
            return cached.offset;
        }
        long found;
        try {
            found = offsetFrom(trimmed, next);
        } catch (StoreDamagedException recorded) {
            // The index is damaged, so fall back to a lower bound for the queue's minimum offset.
            // This skips no message and keeps the rest of the queue readable.
            found = Math.max(first, cached == null ? 0 : cached.offset);
        }
        cachedMin = new CachedMinOffset(trimmed, first, found, next);
        return found;
    }

    @Override
    public long positionFrom(long offset) {
        long from = Math.max(offset, minOffset());
        if (from >= end()) {
            return Long.MAX_VALUE;
        }
        try (LogReader reader = new LogReader(sources)) {
            Run run = runFrom(reader, from);
            return run == null
                    ? Long.MAX_VALUE
                    : run.position((int) Math.max(0, from - run.firstOffset()));
        }
    }

    @Override
    public long offsetFrom(long position) {
        return offsetFrom(Math.max(position, sources.progress().trimmedPosition()), nextOffset());
    }

    /**
     * Returns the offset of the first message at or after a position, or {@code next} if there is
     * none.
     */
    private long offsetFrom(long position, long next) {
        long end = end();
        long found = firstOffset >= end ? end : skipDeleted(messageFrom(position, end));
        return found < end ? found : next;
    }

    /**
     * Returns the offset of a message, or that of the first readable one if it is below the first
     * offset.
     */
    private long skipDeleted(long offset) {
        long first = firstOffset;
        if (offset >= first) {
            return offset;
        }
        Hole gap = holeFrom(first);
        return gap != null && gap.start() <= first ? gap.end() : first;
    }

    /**
     * Searches memory and LMDB for the first message at or after a position. Returns its offset, or
     * {@code next}, the offset after the last message, if there is none.
     */
    private long messageFrom(long position, long next) {
        // Search memory before LMDB, so that index entries that are flushed between the two
        // searches are not missed.
        QueueRun oldest = null;
        for (QueueRun run = newest; run != null; run = run.older()) {
            int ordinal = run.ordinalFrom(position);
            if (ordinal > 0) {
                long offset = run.firstOffset() + ordinal;
                return ordinal < run.count()
                        ? Math.min(offset, next)
                        : Math.min(oldest == null ? next : oldest.firstOffset(), next);
            }
            oldest = run;
        }
        long stored = storedNext == 0 ? -1 : storedOffsetFrom(position);
        long inMemory = oldest == null ? next : Math.min(oldest.firstOffset(), next);
        return stored < 0 ? inMemory : Math.min(stored, inMemory);
    }

    private long storedOffsetFrom(long position) {
        try (LogReader reader = new LogReader(sources)) {
            long start = searchStart(reader);
            long from = Math.max(position, start);
            for (Segment segment : sources.segments().from(from)) {
                if (from == start) {
                    emptyBefore = Math.max(start, segment.basePosition());
                }
                var view = reader.viewOf(segment);
                long offset = view == null ? -1 : view.offsetFrom(queue, position);
                if (offset >= 0) {
                    return offset;
                }
            }
        }
        return -1;
    }

    /** Spares a queue that is younger than the log from searching all older segments. */
    private long searchStart(LogReader reader) {
        long known = emptyBefore;
        if (known == UNKNOWN) {
            Run first = reader.probeRun(queue, firstOffset);
            known = first == null ? 0 : first.position(0);
            emptyBefore = known;
        }
        return Math.max(known, sources.progress().trimmedPosition());
    }

    @Override
    public long offsetAt(long timeMs) {
        long next = nextOffset();
        long position = new TimeSearch(sources).positionAt(timeMs);
        return position < 0 ? next : Math.max(offsetFrom(position, next), minOffset());
    }

    @Override
    public QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink) {
        long gapEnd = sources.gaps().end();
        long next = end();
        long from = Math.max(offset, minOffset());
        try (ReadCursor cursor = new ReadCursor(limits, tags, sink, next)) {
            cursor.run(from);
            boolean isAtGap = !cursor.isDone && next < gapEnd;
            return new QueueRead(
                    Math.max(isAtGap ? gapEnd : cursor.currentOffset, offset), cursor.accepted);
        }
    }

    /**
     * Returns the run of index entries that contains an offset. If there is none, returns the first
     * run after the offset, or null.
     */
    private @Nullable Run runFrom(LogReader reader, long offset) {
        QueueRun following = null;
        for (QueueRun run = newest; run != null; run = run.older()) {
            if (offset >= run.endOffset() && following != null) {
                return following;
            }
            if (offset >= run.firstOffset()) {
                return run;
            }
            following = run;
        }
        Run stored = reader.runFrom(queue, offset, hint);
        if (stored != null) {
            hint = reader.viewedSegment();
            return stored;
        }
        return following;
    }

    @Override
    public @Nullable Hole holeFrom(long offset) {
        long end = sources.gaps().endAfter(offset);
        if (end < 0) {
            return null;
        }
        try (LogReader reader = new LogReader(sources)) {
            Run following = runFrom(reader, end);
            return following == null || following.endOffset() <= end
                    ? new Hole(end(), nextOffset())
                    : new Hole(following.previousEndOffset(), following.firstOffset());
        }
    }

    /**
     * The cached minimum offset, with the trim position, first offset and next offset from which it
     * was computed.
     */
    private record CachedMinOffset(
            long trimmedPosition, long firstOffset, long offset, long nextOffset) {}

    /** The state of a single {@code read} call. */
    private final class ReadCursor implements AutoCloseable {
        private final LogReader reader = new LogReader(sources);
        private final Limits limits;
        private final IntPredicate tags;
        private final MessageSink sink;
        private final long next;
        private long currentOffset;
        private int accepted;
        private int scanned;
        private long bytes;
        private boolean isDone;

        ReadCursor(Limits limits, IntPredicate tags, MessageSink sink, long next) {
            this.limits = limits;
            this.tags = tags;
            this.sink = sink;
            this.next = next;
        }

        void run(long from) {
            currentOffset = from;
            while (!isDone && currentOffset < next) {
                Run run = runFrom(reader, currentOffset);
                if (run == null || run.firstOffset() > currentOffset) {
                    skipGap(run);
                } else {
                    read(run);
                }
            }
        }

        private void skipGap(@Nullable Run run) {
            if (run == null || currentOffset < run.previousEndOffset()) {
                skipTrimmed();
            } else {
                currentOffset = Math.min(run.firstOffset(), next);
            }
        }

        /** Skips messages that were deleted after the read started. */
        private void skipTrimmed() {
            long min = minOffset();
            if (min <= currentOffset) {
                throw missing(currentOffset);
            }
            currentOffset = Math.min(min, next);
        }

        private void read(Run run) {
            int ordinal = (int) (currentOffset - run.firstOffset());
            int count = (int) Math.min(run.count(), next - run.firstOffset());
            while (ordinal < count && !isDone) {
                if (scanned == limits.scannedMax()) {
                    isDone = true;
                    return;
                }
                if (tags.test(run.tagsHash(ordinal))) {
                    ByteBuffer entry =
                            reader.message(
                                    run.position(ordinal), LmdbQueueIndex.this, currentOffset);
                    if (entry == null) {
                        skipTrimmed();
                        return;
                    }
                    if (!offer(MessageEntry.message(entry))) {
                        return;
                    }
                }
                scanned++;
                ordinal++;
                currentOffset++;
            }
        }

        /**
         * Offers a message to the sink. Returns false if the message would exceed the byte limit.
         */
        private boolean offer(ByteBuffer message) {
            int length = message.remaining();
            if (accepted > 0 && bytes + length > limits.bytesMax()) {
                isDone = true;
                return false;
            }
            if (sink.accept(currentOffset, message)) {
                accepted++;
                bytes += length;
                isDone = accepted == limits.messagesMax();
            }
            return true;
        }

        private WaystationException missing(long offset) {
            return sources.health()
                    .damaged(
                            "The index of queue "
                                    + Long.toHexString(queue)
                                    + " is damaged: its message "
                                    + offset
                                    + " is missing");
        }

        @Override
        public void close() {
            reader.close();
        }
    }
}
