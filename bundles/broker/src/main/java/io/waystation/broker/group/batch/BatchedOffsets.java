package io.waystation.broker.group.batch;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Collects the consumer offsets that change while a batch is open. Each is written to the batch
 * once, with its latest value. Confined to the group's executor.
 */
public final class BatchedOffsets {
    private static final int PAIR_LENGTH = 2 * Long.BYTES;

    /** The changed offsets, by consumer group and queue identifier. */
    private final Map<String, Map<Long, Long>> changed = new LinkedHashMap<>();

    private int length;

    public void put(String group, long queue, long offset) {
        Map<Long, Long> groupOffsets = changed.get(group);
        if (groupOffsets == null) {
            groupOffsets = new HashMap<>();
            changed.put(group, groupOffsets);
            length += EntryCodec.textLength(group) + Integer.BYTES;
        }
        if (groupOffsets.put(queue, offset) == null) {
            length += PAIR_LENGTH;
        }
    }

    public @Nullable Long get(String group, long queue) {
        Map<Long, Long> groupOffsets = changed.get(group);
        return groupOffsets == null ? null : groupOffsets.get(queue);
    }

    public Set<String> groups() {
        return changed.keySet();
    }

    public Set<Long> queues(String group) {
        return changed.getOrDefault(group, Map.of()).keySet();
    }

    /** Returns the body length in bytes of the log entry that {@link #write} would create now. */
    int length() {
        return length;
    }

    /** Writes all collected offsets as one entry, if there are any, and clears them. */
    public void write(BatchBuilder batch, Overlay overlay) {
        if (changed.isEmpty()) {
            return;
        }
        long position = batch.nextPosition();
        ByteBuffer out = batch.beginEntry(EntryKind.CONSUMER_OFFSETS, EntryCodec.VERSION, length);
        changed.forEach((group, groupOffsets) -> {
            EntryCodec.putText(out, group);
            out.putInt(groupOffsets.size());
            groupOffsets.forEach((queue, offset) -> {
                out.putLong(queue).putLong(offset);
                overlay.putOffset(new QueueKey(group, queue), offset, position);
            });
        });
        batch.endEntry();
        clear();
    }

    void clear() {
        changed.clear();
        length = 0;
    }
}
