package io.waystation.broker.jms.store;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Stores numbered items many to a row, which is called a <em>pack</em>
 * (docs/design/jms.md#runs-and-ranges). Items are appended in ascending order, and removed in any.
 * A pack is written once per log entry however many of its items change, and is deleted with its
 * last item.
 *
 * <p>A pack's key ends with the number of the last item that was appended to it, so a scan from any
 * number starts at the pack that may have it. Call {@link Packs#save} before such a scan.
 *
 * @param <T> the type of the items
 */
public final class PackedTable<T> {
    /** A stored pack takes further items up to this size, since each time it is written again. */
    private static final int REOPEN_SIZE_MAX = 32;

    final PackLayout<T> layout;
    private final Packs packs;
    private final byte[] prefix;

    /** The cached packs by their first number. Every changed pack is among them. */
    private final NavigableMap<Long, Pack<T>> cached = new TreeMap<>();

    private @Nullable Pack<T> open;
    private @Nullable Pack<T> recent;

    // No pack covers the numbers of this range, which spares a backlog of single rows the scans.
    private long gapStart;
    private long gapEnd;

    /** Creates the view of a table. No other view may change the same packs. */
    public PackedTable(Packs packs, PackLayout<T> layout) {
        this.packs = packs;
        this.layout = layout;
        prefix = layout.prefix();
    }

    /** Adds an item whose number exceeds all others. */
    public void append(long number, T item) {
        if (open == null || !hasRoom(open)) {
            open = new Pack<>(this, number);
            cached.put(number, open);
        }
        open.append(number, item);
        packs.changed(open);
        gapEnd = Math.min(gapEnd, number);
    }

    /** Returns an item, or null if no pack has it. */
    public @Nullable T find(long number) {
        Pack<T> pack = covering(number);
        return pack == null ? null : pack.find(number);
    }

    /** Returns the remaining items of the pack that has or had an item. */
    public List<T> packOf(long number) {
        Pack<T> pack = covering(number);
        return pack == null ? List.of() : pack.items();
    }

    /** Replaces an item, and returns false if no pack has it. */
    public boolean replace(long number, T item) {
        return set(number, item);
    }

    /** Removes an item, and returns false if no pack has it. */
    public boolean remove(long number) {
        return set(number, null);
    }

    byte[] key(long last) {
        return ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(last).array();
    }

    /** Drops a saved pack from the cache. It takes no further items. */
    void evict(Pack<?> pack) {
        cached.remove(pack.first);
        open = open == pack ? null : open;
        recent = recent == pack ? null : recent;
    }

    private boolean hasRoom(Pack<T> pack) {
        return pack.slots() < layout.sizeMax()
                && (pack.isChanged || pack.slots() < REOPEN_SIZE_MAX);
    }

    private boolean set(long number, @Nullable T item) {
        Pack<T> pack = covering(number);
        if (pack == null || !pack.set(number, item)) {
            return false;
        }
        packs.changed(pack);
        return true;
    }

    private @Nullable Pack<T> covering(long number) {
        if (recent != null && number >= recent.first && number <= recent.last) {
            return recent;
        }
        if (number >= gapStart && number < gapEnd) {
            return null;
        }
        Map.Entry<Long, Pack<T>> before = cached.floorEntry(number);
        recent =
                before != null && number <= before.getValue().last
                        ? before.getValue()
                        : load(number);
        return recent;
    }

    private @Nullable Pack<T> load(long number) {
        packs.makeRoom();
        // The rows of changed packs may be outdated or missing, but those packs are cached.
        List<Row> next = packs.rows.scan(prefix, key(number), 1);
        PackHeader header = next.isEmpty() ? null : PackHeader.read(next.getFirst());
        if (header == null || header.first() > number) {
            gapStart = number;
            gapEnd =
                    Math.min(
                            header == null ? Long.MAX_VALUE : header.first(),
                            Objects.requireNonNullElse(cached.ceilingKey(number), Long.MAX_VALUE));
            return null;
        }
        Pack<T> pack = new Pack<>(this, header, next.getFirst());
        cached.put(pack.first, pack);
        packs.cache(pack);
        return pack;
    }
}
