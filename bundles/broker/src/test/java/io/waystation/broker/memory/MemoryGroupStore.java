package io.waystation.broker.memory;

import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupSink;
import io.waystation.internal.store.BackupSummary;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.PinLists;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.ReclaimStatus;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.store.StoreScrub;
import io.waystation.internal.store.StoreStatus;
import io.waystation.spi.Check;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * An in-memory {@link GroupStore}. To simulate a restart, pass it to a new engine, either with its
 * applied state or {@linkplain #withLogOnly with only the log}.
 */
public final class MemoryGroupStore implements GroupStore {
    private final MemoryLog log;
    private final Map<Long, MemoryQueue> queues = new ConcurrentHashMap<>();
    private final ConcurrentSkipListMap<byte[], byte[]> state =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    private final ConcurrentSkipListMap<Long, IndexedMessage> byPosition =
            new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Long, EntryBody> bodies = new ConcurrentSkipListMap<>();
    private final AtomicLong rowsScanned = new AtomicLong();
    private volatile long appliedIndex;
    private volatile long appliedPosition;
    private volatile long trimmedPosition;
    private volatile long reclaimPosition;
    private volatile @Nullable List<byte[]> pinPrefixes;
    private volatile List<PinLists> pinLists = List.of();
    private volatile boolean isDiskFull;
    private volatile boolean isInMemory = true;

    private record IndexedMessage(long timeMs, long offset, ByteBuffer entry, List<Long> keys) {}

    /** A log entry that is not a message. */
    private record EntryBody(int kind, ByteBuffer body) {}

    public MemoryGroupStore() {
        this(new MemoryLog());
    }

    private MemoryGroupStore(MemoryLog log) {
        this.log = log;
    }

    /**
     * Returns a store that has the same log but has applied none of its records, like a node that
     * has lost all state derived from the log.
     */
    public MemoryGroupStore withLogOnly() {
        return new MemoryGroupStore(log);
    }

    /**
     * Advances the log as if other topics had been written to. Call only while no engine is
     * running.
     */
    public void skip(long bytes) {
        log.skip(bytes);
        appliedPosition = log.bounds().endPosition();
    }

    /** Makes every read of a queue fail. */
    public void damage(long queue) {
        queueOf(queue).isDamaged = true;
    }

    public void diskFull(boolean isFull) {
        isDiskFull = isFull;
    }

    /** Sets whether the queues report that reads can be served without disk access. */
    public void queuesInMemory(boolean areInMemory) {
        isInMemory = areInMemory;
    }

    /** Returns how many rows all scans of the state table have visited. */
    public long rowsScanned() {
        return rowsScanned.get();
    }

    /** Returns the state table as text, so that tests can compare two stores. */
    public Map<String, String> stateAsText() {
        Map<String, String> text = new TreeMap<>();
        state.forEach((key, value) -> text.put(Arrays.toString(key), Arrays.toString(value)));
        return text;
    }

    @Override
    public MemoryLog log() {
        return log;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void apply(long index, @Nullable BatchRecord record, StateChanges changes) {
        Check.that(index == appliedIndex + 1, "applies %s behind %s", index, appliedIndex);
        if (record != null) {
            Check.that(record.isIntact(), "record is damaged");
            Check.that(record.position() == appliedPosition, "gap at %s", record.position());
            BatchRecord.Entries entries = record.entries();
            while (entries.next()) {
                if (entries.kind() == EntryKind.MESSAGE) {
                    index(entries, record.storeTimeMs());
                }
                bodies.put(entries.position(), new EntryBody(entries.kind(), copy(entries.body())));
            }
            appliedPosition = record.endPosition();
        }
        changes.visit((key, value, isNew) -> {
            Check.that(!isNew || !state.containsKey(key), "a new key is there");
            if (value == null) {
                state.remove(key);
            } else {
                state.put(key, value);
            }
        });
        bodies.headMap(reclaimPosition).keySet().removeIf(position -> !isLive(position));
        appliedIndex = index;
    }

    private boolean isLive(long position) {
        List<byte[]> prefixes = pinPrefixes;
        return prefixes == null
                || byPosition.containsKey(position)
                || prefixes.stream().anyMatch(prefix -> state.containsKey(key(prefix, position)))
                || pinLists.stream().anyMatch(lists -> isListed(lists, position));
    }

    private boolean isListed(PinLists lists, long position) {
        Map.Entry<byte[], byte[]> row = state.ceilingEntry(key(lists.prefix(), position));
        return row != null
                && Arrays.mismatch(lists.prefix(), row.getKey()) == lists.prefix().length
                && Arrays.binarySearch(lists.positions(row.getValue()), position) >= 0;
    }

    private static byte[] key(byte[] prefix, long position) {
        return ByteBuffer.allocate(prefix.length + Long.BYTES)
                .put(prefix)
                .putLong(position)
                .array();
    }

    private void index(BatchRecord.Entries entry, long timeMs) {
        long queue = MessageEntry.queue(entry);
        long offset = MessageEntry.offset(entry);
        List<Long> keys = new ArrayList<>();
        for (int i = 0; i < MessageEntry.keyCount(entry); i++) {
            keys.add(MessageEntry.keyHash(entry, i));
        }
        byPosition.put(entry.position(), new IndexedMessage(timeMs, offset, entry.entry(), keys));
        queueOf(queue)
                .add(
                        offset,
                        entry.position(),
                        timeMs,
                        MessageEntry.tagsHash(entry),
                        MessageEntry.message(entry.entry()));
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    private MemoryQueue queueOf(long queue) {
        return queues.computeIfAbsent(queue, q -> new MemoryQueue(() -> isInMemory));
    }

    @Override
    public QueueIndex queue(long queue) {
        return queueOf(queue);
    }

    @Override
    public int queueIdLimit(int topicNumber) {
        return queues.keySet().stream()
                .filter(queue -> queue >>> Integer.SIZE == topicNumber)
                .mapToInt(queue -> queue.intValue() + 1)
                .max()
                .orElse(0);
    }

    @Override
    public MessageFinder finder() {
        return new Finder();
    }

    @Override
    public StateTable state() {
        return new StateTable() {
            @Override
            public byte @Nullable [] get(byte[] key) {
                return state.get(key);
            }

            @Override
            public void scan(byte[] prefix, byte[] from, Visitor visitor) {
                for (Map.Entry<byte[], byte[]> each : state.tailMap(from, true).entrySet()) {
                    byte[] key = each.getKey();
                    boolean isIn =
                            key.length >= prefix.length
                                    && Arrays.equals(
                                            key, 0, prefix.length, prefix, 0, prefix.length);
                    rowsScanned.addAndGet(isIn ? 1 : 0);
                    if (!isIn || !visitor.visit(key, each.getValue())) {
                        return;
                    }
                }
            }
        };
    }

    @Override
    public void trim(long position) {
        trimmedPosition = position;
        byPosition.headMap(position).clear();
        bodies.headMap(position).clear();
        queues.values().forEach(queue -> queue.trim(position));
    }

    @Override
    public void reclaim(long position, Map<Long, Long> firstOffsets) {
        reclaimPosition = Math.max(reclaimPosition, Math.min(position, appliedPosition));
        firstOffsets.forEach((queue, offset) -> queueOf(queue).deleteBefore(offset, this::delete));
    }

    private void delete(long position) {
        byPosition.remove(position);
        bodies.remove(position);
    }

    @Override
    public void startReclaiming(List<byte[]> prefixes, List<PinLists> lists) {
        pinLists = lists;
        pinPrefixes = prefixes;
    }

    @Override
    public ReclaimStatus reclaimStatus() {
        return ReclaimStatus.idleAt(reclaimPosition);
    }

    @Override
    public StoreStatus status() {
        return new StoreStatus(
                log.bounds().endPosition(),
                appliedPosition,
                appliedPosition,
                trimmedPosition,
                0,
                appliedPosition - trimmedPosition,
                0,
                isDiskFull);
    }

    @Override
    public void snapshot(Path folder) {
        throw new UnsupportedOperationException();
    }

    @Override
    public BackupSummary backup(Path folder, BackupOrigin origin, BackupProgress progress) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        // There are no resources to release.
    }

    @Override
    public long visitReclaimed(long fromPosition, Predicate<BatchRecord> visitor) {
        return 0;
    }

    @Override
    public boolean isSafeToReopen() {
        return true;
    }

    @Override
    public void linkLog(Path directory) {}

    @Override
    public BackupSummary backup(
            Path directory, Path base, BackupOrigin origin, BackupProgress progress) {
        return backup(directory, origin, progress);
    }

    @Override
    public BackupSink.Result backup(BackupSink sink, BackupOrigin origin, BackupProgress progress) {
        throw new UnsupportedOperationException("a store in memory has no files to back up");
    }

    @Override
    public StoreScrub scrub() {
        return () -> StoreScrub.DONE;
    }

    @Override
    public Optional<StoreDamage> damage() {
        return Optional.empty();
    }

    @Override
    public void cancelVerification() {}

    private final class Finder implements MessageFinder {
        @Override
        public boolean at(long position, MessageSink sink) {
            IndexedMessage found = byPosition.get(position);
            return found != null && sink.accept(found.offset, MessageEntry.message(found.entry));
        }

        @Override
        public boolean entryAt(long position, int kind, Consumer<ByteBuffer> body) {
            EntryBody found = bodies.get(position);
            if (found == null || found.kind != kind) {
                return false;
            }
            body.accept(found.body.duplicate());
            return true;
        }

        @Override
        public void byKey(long keyHash, long fromMs, long toMs, LongPredicate position) {
            for (Map.Entry<Long, IndexedMessage> each : byPosition.descendingMap().entrySet()) {
                IndexedMessage found = each.getValue();
                boolean isHit =
                        found.timeMs >= fromMs
                                && found.timeMs <= toMs
                                && found.keys.contains(keyHash);
                if (isHit && !position.test(each.getKey())) {
                    return;
                }
            }
        }

        @Override
        public long earliestStoreTimeMs() {
            return byPosition.isEmpty() ? -1 : byPosition.firstEntry().getValue().timeMs;
        }

        @Override
        public long positionAt(long timeMs) {
            for (Map.Entry<Long, IndexedMessage> each : byPosition.entrySet()) {
                if (each.getValue().timeMs >= timeMs) {
                    return each.getKey();
                }
            }
            return appliedPosition;
        }

        @Override
        public long positionKeeping(long bytesMax) {
            Long found = byPosition.ceilingKey(appliedPosition - bytesMax);
            return found == null ? appliedPosition : found;
        }
    }
}
