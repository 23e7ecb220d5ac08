package io.waystation.broker.group;

import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Consumer offsets that changed while a batch is open: each goes into the batch once, with its last
 * value. For the executor.
 */
final class OpenOffsets {
    private static final int PAIR_LENGTH = 2 * Long.BYTES;

    /** Consumer group to queue to offset. */
    private final Map<String, Map<Long, Long>> changed = new LinkedHashMap<>();

    private int length;

    void put(String group, long queue, long offset) {
        Map<Long, Long> ofGroup = changed.get(group);
        if (ofGroup == null) {
            ofGroup = new HashMap<>();
            changed.put(group, ofGroup);
            length += EntryCodec.textLength(group) + Integer.BYTES;
        }
        if (ofGroup.put(queue, offset) == null) {
            length += PAIR_LENGTH;
        }
    }

    @Nullable Long get(String group, long queue) {
        Map<Long, Long> ofGroup = changed.get(group);
        return ofGroup == null ? null : ofGroup.get(queue);
    }

    Set<String> groups() {
        return changed.keySet();
    }

    Set<Long> queues(String group) {
        return changed.getOrDefault(group, Map.of()).keySet();
    }

    /** Bytes of the entry so far. */
    int length() {
        return length;
    }

    /** Writes one entry with all of them, if there are any, and forgets them. */
    void write(BatchBuilder batch, Overlay overlay) {
        if (changed.isEmpty()) {
            return;
        }
        long position = batch.nextPosition();
        ByteBuffer out = batch.beginEntry(EntryKind.CONSUMER_OFFSETS, EntryCodec.VERSION, length);
        changed.forEach(
                (group, ofGroup) -> {
                    EntryCodec.putText(out, group);
                    out.putInt(ofGroup.size());
                    ofGroup.forEach(
                            (queue, offset) -> {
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
