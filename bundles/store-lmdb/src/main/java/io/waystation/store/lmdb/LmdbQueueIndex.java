package io.waystation.store.lmdb;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageEntry;
import io.waystation.spi.store.MessageSink;
import io.waystation.spi.store.QueueIndex;
import io.waystation.spi.store.StoreDamagedException;
import io.waystation.store.lmdb.index.QueueRun;
import io.waystation.store.lmdb.index.Run;
import io.waystation.store.lmdb.segment.Segment;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;

/**
 * A queue: its newest messages as runs in memory, newest first, the others in LMDB. The applying
 * thread adds, the flushing thread takes away what LMDB holds, any thread reads.
 */
final class LmdbQueueIndex implements QueueIndex {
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
    private final Sources sources;
    private volatile @Nullable QueueRun newest;

    /** The offset behind what LMDB holds; set before a run is taken from memory. */
    private volatile long storedNext;

    private volatile @Nullable Minimum minimum;

    /** Where reads found something last. */
    private volatile @Nullable Segment hint;

    LmdbQueueIndex(long queue, long storedNext, Sources sources) {
        this.queue = queue;
        this.storedNext = storedNext;
        this.sources = sources;
    }

    long queue() {
        return queue;
    }

    /** Takes a message that will be seen when its frame is published. By the applying thread. */
    void add(Generation generation, long offset, long position, int tagsHash) {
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

    /** LMDB holds a run now, and all before it. */
    void forget(QueueRun stored) {
        storedNext = Math.max(storedNext, stored.endOffset());
        if (NEWEST.compareAndSet(this, stored, (QueueRun) null)) {
            return;
        }
        for (QueueRun run = newest; run != null; run = run.older()) {
            if (run.older() == stored) {
                run.forgetOlder();
                return;
            }
        }
    }

    /** The store was emptied. */
    void reset() {
        newest = null;
        storedNext = 0;
        minimum = null;
        hint = null;
    }

    @Override
    public long nextOffset() {
        // In this order: what was applied before a hole is seen with it.
        long hole = sources.holes().end();
        return Math.max(hole, end());
    }

    /** The offset behind the last message. */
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
                return run.previousNext();
            }
        }
        return storedNext;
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
        long trimmed = sources.progress().trimmedPosition();
        long next = nextOffset();
        Minimum known = minimum;
        if (known != null
                && known.trimmedPosition == trimmed
                && (known.offset < known.nextOffset || known.nextOffset == next)) {
            return known.offset;
        }
        long found;
        try {
            found = offsetFrom(trimmed, next);
        } catch (StoreDamagedException recorded) {
            // A lower bound skips nothing, and keeps the rest of the queue readable.
            found = known == null ? 0 : known.offset;
        }
        minimum = new Minimum(trimmed, found, next);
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

    /** The first offset whose message stands at or behind a position; {@code next} if none. */
    private long offsetFrom(long position, long next) {
        long end = end();
        long found = end == 0 ? 0 : messageFrom(position, end);
        return found < end ? found : next;
    }

    /** The same, with the offset behind the last message if none. */
    private long messageFrom(long position, long next) {
        // What is in memory is looked at first: it can be in LMDB when that is looked at.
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
        long stored = storedOffsetFrom(position);
        long inMemory = oldest == null ? next : Math.min(oldest.firstOffset(), next);
        return stored < 0 ? inMemory : Math.min(stored, inMemory);
    }

    private long storedOffsetFrom(long position) {
        try (LogReader reader = new LogReader(sources)) {
            for (Segment segment : sources.segments().all()) {
                if (!endsBefore(segment, position)) {
                    var view = reader.viewOf(segment);
                    long offset = view == null ? -1 : view.offsetFrom(queue, position);
                    if (offset >= 0) {
                        return offset;
                    }
                }
            }
        }
        return -1;
    }

    private boolean endsBefore(Segment segment, long position) {
        Segment holder = sources.segments().at(position);
        return holder != null && segment.basePosition() < holder.basePosition();
    }

    @Override
    public long offsetAt(long timeMs) {
        long next = nextOffset();
        long position = new TimeSearch(sources).positionAt(timeMs);
        return position < 0 ? next : Math.max(offsetFrom(position, next), minOffset());
    }

    @Override
    public QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink) {
        long hole = sources.holes().end();
        long next = end();
        long from = Math.max(offset, minOffset());
        try (Walk walk = new Walk(limits, tags, sink, next)) {
            walk.run(from);
            boolean isAtHole = !walk.isOver && next < hole;
            return new QueueRead(Math.max(isAtHole ? hole : walk.at, offset), walk.taken);
        }
    }

    /** The run that covers an offset, or else the first behind it. */
    private @Nullable Run runFrom(LogReader reader, long offset) {
        QueueRun behind = null;
        for (QueueRun run = newest; run != null; run = run.older()) {
            if (offset >= run.endOffset() && behind != null) {
                return behind;
            }
            if (offset >= run.firstOffset()) {
                return run;
            }
            behind = run;
        }
        Run stored = reader.runFrom(queue, offset, hint);
        if (stored != null) {
            hint = reader.viewedSegment();
            return stored;
        }
        return behind;
    }

    @Override
    public @Nullable Hole holeFrom(long offset) {
        long end = sources.holes().endBehind(offset);
        if (end < 0) {
            return null;
        }
        try (LogReader reader = new LogReader(sources)) {
            Run behind = runFrom(reader, end);
            return behind == null || behind.endOffset() <= end
                    ? new Hole(end(), nextOffset())
                    : new Hole(behind.previousNext(), behind.firstOffset());
        }
    }

    /** What a trim made the first offset, and what it was computed from. */
    private record Minimum(long trimmedPosition, long offset, long nextOffset) {}

    /** One read. */
    private final class Walk implements AutoCloseable {
        private final LogReader reader = new LogReader(sources);
        private final Limits limits;
        private final IntPredicate tags;
        private final MessageSink sink;
        private final long next;
        private long at;
        private int taken;
        private int scanned;
        private long bytes;
        private boolean isOver;

        Walk(Limits limits, IntPredicate tags, MessageSink sink, long next) {
            this.limits = limits;
            this.tags = tags;
            this.sink = sink;
            this.next = next;
        }

        void run(long from) {
            at = from;
            while (!isOver && at < next) {
                Run run = runFrom(reader, at);
                if (run == null || run.firstOffset() > at) {
                    passHole(run);
                } else {
                    read(run);
                }
            }
        }

        private void passHole(@Nullable Run run) {
            if (run == null || at < run.previousNext()) {
                passTrimmed();
            } else {
                at = Math.min(run.firstOffset(), next);
            }
        }

        /** What was there when the read began may have been trimmed and dropped since. */
        private void passTrimmed() {
            long min = minOffset();
            if (min <= at) {
                throw missing(at);
            }
            at = Math.min(min, next);
        }

        private void read(Run run) {
            int ordinal = (int) (at - run.firstOffset());
            int count = (int) Math.min(run.count(), next - run.firstOffset());
            while (ordinal < count && !isOver) {
                if (scanned == limits.scannedMax()) {
                    isOver = true;
                    return;
                }
                if (tags.test(run.tagsHash(ordinal))) {
                    ByteBuffer entry = reader.message(run.position(ordinal), queue, at);
                    if (entry == null) {
                        passTrimmed();
                        return;
                    }
                    if (!take(MessageEntry.message(entry))) {
                        return;
                    }
                }
                scanned++;
                ordinal++;
                at++;
            }
        }

        /** Offers a message; false when it does not fit any more. */
        private boolean take(ByteBuffer message) {
            int length = message.remaining();
            if (taken > 0 && bytes + length > limits.bytesMax()) {
                isOver = true;
                return false;
            }
            if (sink.accept(at, message)) {
                taken++;
                bytes += length;
                isOver = taken == limits.messagesMax();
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
