package io.waystation.store.lmdb;

import io.waystation.internal.store.EntryReader;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.MessageSink;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.index.KeyList;
import io.waystation.store.lmdb.segment.Segment;
import io.waystation.store.lmdb.segment.SegmentView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Finds messages by position, key and time, in memory and in segments. */
final class LmdbMessageFinder implements MessageFinder {
    private static final int QUEUE_AT = BatchRecord.ENTRY_HEADER_LENGTH;
    private static final int QUEUE_OFFSET_AT = QUEUE_AT + Long.BYTES;

    private final LogSources sources;
    private final Indexer indexer;
    private final EntryHints hints = new EntryHints();
    private volatile @Nullable Earliest earliest;

    /**
     * The last time range that a key search resolved. For a minute after an election, each send
     * searches the same range for its original. A reset replaces the holder, so that a concurrent
     * search cannot store positions of the previous log.
     */
    private volatile AtomicReference<@Nullable Range> lastRange = new AtomicReference<>();

    LmdbMessageFinder(LogSources sources, Indexer indexer) {
        this.sources = sources;
        this.indexer = indexer;
    }

    @Override
    public boolean at(long position, MessageSink sink) {
        try (LogReader reader = new LogReader(sources)) {
            ByteBuffer entry = readable(reader, EntryKind.MESSAGE, position);
            if (entry == null) {
                return false;
            }
            sink.accept(entry.getLong(QUEUE_OFFSET_AT), MessageEntry.message(entry));
            return true;
        }
    }

    @Override
    public boolean entryAt(long position, int kind, Consumer<ByteBuffer> body) {
        try (EntryReader entries = openEntries()) {
            return entries.entryAt(position, kind, body);
        }
    }

    @Override
    public EntryReader openEntries() {
        LogReader reader = new LogReader(sources);
        return new EntryReader() {
            @Override
            public boolean entryAt(long position, int kind, Consumer<ByteBuffer> body) {
                ByteBuffer entry = readable(reader, kind, position);
                if (entry == null) {
                    return false;
                }
                body.accept(
                        entry.slice(
                                BatchRecord.ENTRY_HEADER_LENGTH,
                                entry.limit() - BatchRecord.ENTRY_HEADER_LENGTH));
                return true;
            }

            @Override
            public void close() {
                reader.close();
            }
        };
    }

    /** Returns the entry at a position, unless it is a message below its queue's first offset. */
    private @Nullable ByteBuffer readable(LogReader reader, int kind, long position) {
        ByteBuffer entry = reader.entryOf(kind, position, hints);
        if (entry == null || kind != EntryKind.MESSAGE) {
            return entry;
        }
        return entry.getLong(QUEUE_OFFSET_AT) < indexer.firstOffset(entry.getLong(QUEUE_AT))
                ? null
                : entry;
    }

    @Override
    public void byKey(long keyHash, long fromMs, long toMs, LongPredicate position) {
        long applied = sources.progress().appliedPosition();
        Range range = range(fromMs, toMs);
        long to = range.after < 0 ? applied : Math.min(range.after, applied);
        long first = Math.max(range.from, sources.progress().trimmedPosition());
        if (range.from >= 0 && first < to) {
            walk(KeyList.fold(keyHash), first, to, position);
        }
    }

    private Range range(long fromMs, long toMs) {
        AtomicReference<@Nullable Range> cache = lastRange;
        Range last = cache.get();
        if (last != null && last.fromMs == fromMs && last.toMs == toMs) {
            return last;
        }
        TimeSearch times = new TimeSearch(sources);
        long from = times.positionAt(fromMs);
        long after = from < 0 || toMs == Long.MAX_VALUE ? -1 : times.positionAt(toMs + 1);
        Range range = new Range(fromMs, toMs, from, after);
        // Store times never decrease, so a range is final once a later record has been applied.
        if (after >= 0) {
            cache.set(range);
        }
        return range;
    }

    /** Forgets cached positions. Must be called after the log has been emptied. */
    void reset() {
        lastRange = new AtomicReference<>();
    }

    private void walk(int hash, long from, long to, LongPredicate visitor) {
        // Search the in-memory index first, and then exclude its position range from the LMDB
        // search. A concurrent flush then neither hides nor duplicates a match.
        Generation[] generations = indexer.generations();
        for (int i = generations.length - 1; i >= 0; i--) {
            if (!generations[i].keys().walk(hash, from, to, visitor)) {
                return;
            }
        }
        long end = Math.min(to, generations[0].startPosition());
        Segment[] all = sources.segments().all();
        for (int i = all.length - 1; i >= 0; i--) {
            // Limit each search to the segment's range, because a concurrent merge widens its view.
            long start = Math.max(from, all[i].basePosition());
            if (start < end && !walkSegment(all[i], hash, start, end, visitor)) {
                return;
            }
            end = Math.min(end, start);
        }
    }

    private static boolean walkSegment(
            Segment segment, int hash, long from, long to, LongPredicate visitor) {
        try (SegmentView view = segment.read()) {
            return view == null || view.walkKeys(hash, from, to, visitor);
        }
    }

    @Override
    public long earliestStoreTimeMs() {
        long trimmed = sources.progress().trimmedPosition();
        Earliest cached = earliest;
        // Resume the search for the earliest message where the previous search ended. Otherwise,
        // every call would rescan a log that has few or no messages.
        long from = trimmed;
        if (cached != null && cached.trimmedPosition <= trimmed && trimmed <= cached.position) {
            if (cached.timeMs >= 0 && cached.position >= sources.progress().reclaimPosition()) {
                return cached.timeMs;
            }
            from = cached.position;
        }
        try (LogReader reader = new LogReader(sources)) {
            BatchRecord record = reader.recordFrom(from);
            while (record != null && !record.contains(EntryKind.MESSAGE)) {
                from = record.endPosition();
                record = reader.recordFrom(from);
            }
            long timeMs = record == null ? -1 : record.storeTimeMs();
            earliest = new Earliest(trimmed, from, timeMs);
            return timeMs;
        }
    }

    @Override
    public long positionAt(long timeMs) {
        long position = new TimeSearch(sources).positionAt(timeMs);
        return position < 0
                ? sources.progress().appliedPosition()
                : Math.max(position, sources.progress().trimmedPosition());
    }

    @Override
    public long positionKeeping(long bytesMax) {
        return Math.max(
                sources.segments().positionKeeping(bytesMax), sources.progress().trimmedPosition());
    }

    @Override
    public long bytesBefore(long position) {
        long trimmed = sources.progress().trimmedPosition();
        Segment[] all = sources.segments().all();
        long bytes = 0;
        for (int next = 1; next < all.length && all[next].basePosition() <= position; next++) {
            if (all[next].basePosition() > trimmed) {
                bytes += all[next - 1].bytesOnDisk();
            }
        }
        return bytes;
    }

    @Override
    public long positionFreeing(long bytes) {
        long position = sources.progress().trimmedPosition();
        Segment[] all = sources.segments().all();
        long freed = 0;
        for (int next = 1; next < all.length && freed < bytes; next++) {
            if (all[next].basePosition() > position) {
                position = all[next].basePosition();
                freed += all[next - 1].bytesOnDisk();
            }
        }
        return position;
    }

    /**
     * The positions of a time range.
     *
     * @param from the position of the first record at or after {@code fromMs}, or -1
     * @param after the position of the first record after {@code toMs}, or -1
     */
    private record Range(long fromMs, long toMs, long from, long after) {}

    /**
     * The cached result of a search for the earliest message.
     *
     * @param trimmedPosition the trim position at the time of the search
     * @param position the position at which the search stopped; no message lies between the trim
     *     position and this one
     * @param timeMs the store time of the earliest message, or -1 if none was found
     */
    private record Earliest(long trimmedPosition, long position, long timeMs) {}
}
