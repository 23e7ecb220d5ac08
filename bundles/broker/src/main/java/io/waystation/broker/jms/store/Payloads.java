package io.waystation.broker.jms.store;

import io.waystation.broker.group.jms.JmsLog;
import io.waystation.internal.store.EntryReader;
import io.waystation.spi.WaystationException;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * Stores message envelopes and body chunks in the log. Each payload is written once and is
 * reference-counted. Its id is the log position at which it was first written. It stays there,
 * unless an old {@link Table#RELOCATED} row names another position.
 */
public final class Payloads {

    /**
     * The approximate number of log bytes that a payload needs in addition to its data, for its
     * entry header and its state table rows.
     */
    private static final int OVERHEAD_BYTES = 128;

    /** Payloads matter to a filling disk from a tenth of the store. */
    private static final int NOTICEABLE_DIVISOR = 10;

    private final JmsLog log;
    private final Rows rows;
    private final Packs packs;
    private final PackedTable<Stored> lists;
    private final LongConsumer onDamaged;
    private final Map<Long, byte[]> uncommitted = new HashMap<>();
    private final RecentPayloads recent = new RecentPayloads();
    private long liveBytes;
    private boolean isTotalSaved = true;
    private @Nullable EntryReader batch;

    /** A {@link Table#PAYLOAD} row, or an item of a {@link Table#PAYLOAD_LIST}. */
    public record Stored(long position, long id, int length, int references, List<Long> chunks) {
        public static Stored read(Row row) {
            return new Stored(
                    row.keyPart(0), row.number(), row.integer(), row.integer(), row.numbers());
        }

        RowWriter toRow() {
            return new RowWriter().number(id).number(length).number(references).numbers(chunks);
        }

        Stored plusReferences(int delta) {
            return new Stored(position, id, length, references + delta, chunks);
        }
    }

    /**
     * Loads the total size of the live payloads.
     *
     * @param onDamaged receives the position of a payload that cannot be read
     */
    public Payloads(JmsLog log, Rows rows, Packs packs, LongConsumer onDamaged) {
        this.packs = packs;
        lists = new PackedTable<>(packs, PayloadLayout.INSTANCE);
        this.log = log;
        this.rows = rows;
        this.onDamaged = onDamaged;
        Row total = rows.get(Table.PAYLOAD_BYTES.key());
        liveBytes = total == null ? 0 : total.number();
    }

    /**
     * Checks that the disk has room for new payloads.
     *
     * @throws io.waystation.wire.WireException if the disk is almost full
     */
    public void requireRoom(long bytes) {
        if (!hasRoom(bytes)) {
            throw JmsError.FULL.exception("The broker's disk is almost full");
        }
    }

    public boolean hasRoom(long bytes) {
        return !log.isDiskFullFor(bytes);
    }

    /**
     * Stores a payload and returns its id.
     *
     * @param chunks the ids of the body chunks, which are released together with this payload
     */
    public long add(byte[] payload, int references, List<Long> chunks) {
        long id = append(payload);
        Stored stored = new Stored(id, id, payload.length, references, chunks);
        if (chunks.isEmpty()) {
            lists.append(id, stored);
        } else {
            rows.insert(Table.PAYLOAD.key(id), stored.toRow());
        }
        addLiveBytes(payload.length + OVERHEAD_BYTES);
        return id;
    }

    /** Returns a payload, or null if it is damaged. */
    public byte @Nullable [] read(long id) {
        byte[] pending = uncommitted.get(id);
        if (pending != null) {
            return pending;
        }
        byte[] original = batch == null ? log.readPayload(id) : JmsLog.readPayload(batch, id);
        return original == null ? readAt(find(id).position) : original;
    }

    /** Returns when a payload was stored, or {@code nowMs} if that is earlier. */
    public long storedAtMs(long id, long nowMs) {
        long low = 0;
        long high = nowMs;
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (log.positionAt(middle) <= id) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Like {@link #read}, for a payload that other subscriptions are likely to read soon. */
    public byte @Nullable [] readShared(long id) {
        byte[] payload = recent.get(id);
        if (payload == null) {
            payload = read(id);
            if (payload != null) {
                recent.put(id, payload);
            }
        }
        return payload;
    }

    /** Runs a task whose calls of {@link #read} share one reader of the log. */
    public void readingMany(Runnable task) {
        try (EntryReader entries = log.openEntries()) {
            batch = entries;
            task.run();
        } finally {
            batch = null;
        }
    }

    /** Returns the ids of the chunks of an envelope's body. */
    public List<Long> chunks(long id) {
        return find(id).chunks;
    }

    /** Adds references to a payload. */
    public void retain(long id, int references) {
        replace(find(id).plusReferences(references));
    }

    private void replace(Stored stored) {
        if (!lists.replace(stored.id, stored)) {
            rows.put(Table.PAYLOAD.key(stored.position), stored.toRow());
        }
    }

    /**
     * Releases one reference to a payload. Once the last reference is released, retention may
     * delete the payload.
     */
    public void release(long id) {
        Stored stored = find(id);
        if (stored.references > 1) {
            replace(stored.plusReferences(-1));
            return;
        }
        if (!lists.remove(id)) {
            rows.delete(Table.PAYLOAD.key(stored.position));
        }
        if (stored.position != id) {
            rows.delete(Table.RELOCATED.key(id));
        }
        addLiveBytes(-stored.length - OVERHEAD_BYTES);
        stored.chunks.forEach(this::release);
    }

    /**
     * Returns the oldest log position of a payload that is still referenced. It considers both the
     * committed and the uncommitted rows, so the log can be trimmed up to the result whether or not
     * the pending changes commit.
     */
    public long firstNeeded() {
        packs.save();
        return Math.min(firstIn(rows), firstIn(rows.committed()));
    }

    private static long firstIn(RowSource source) {
        long first = Long.MAX_VALUE;
        for (Row row : source.scan(Table.PAYLOAD.key(), Table.PAYLOAD.key(), 1)) {
            first = row.keyPart(0);
        }
        for (Row row : source.scan(Table.PAYLOAD_LIST.key(), Table.PAYLOAD_LIST.key(), 1)) {
            first = Math.min(first, PackHeader.read(row).numbers()[0]);
        }
        return first;
    }

    /**
     * Returns whether giving up payloads could relieve the disk noticeably, or is the last resort.
     */
    public boolean isWorthReleasing() {
        return liveBytes >= log.bytesOnDisk() / NOTICEABLE_DIVISOR || log.isDiskFullFor(0);
    }

    private long append(byte[] payload) {
        long position = log.appendPayload(payload, rows.completion(() -> {}));
        if (!rows.isOpen()) {
            throw new WaystationException(
                    WaystationException.Category.RETRY, "The log refused an earlier JMS entry");
        }
        uncommitted.put(position, payload);
        rows.afterCommit(() -> uncommitted.remove(position));
        return position;
    }

    private byte @Nullable [] readAt(long position) {
        byte[] payload =
                uncommitted.containsKey(position)
                        ? uncommitted.get(position)
                        : log.readPayload(position);
        if (payload == null) {
            onDamaged.accept(position);
        }
        return payload;
    }

    private Stored find(long id) {
        Stored listed = lists.find(id);
        if (listed != null) {
            return listed;
        }
        Row row = rows.get(Table.PAYLOAD.key(id));
        if (row == null) {
            Row moved = rows.get(Table.RELOCATED.key(id));
            row = moved == null ? null : rows.get(Table.PAYLOAD.key(moved.number()));
        }
        if (row == null) {
            throw new IllegalStateException("JMS payload " + id + " has no row");
        }
        return Stored.read(row);
    }

    private void addLiveBytes(int bytes) {
        liveBytes += bytes;
        if (isTotalSaved) {
            isTotalSaved = false;
            rows.beforeFlush(this::saveTotal);
        }
    }

    private void saveTotal() {
        isTotalSaved = true;
        rows.put(Table.PAYLOAD_BYTES.key(), new RowWriter().number(liveBytes));
    }
}
