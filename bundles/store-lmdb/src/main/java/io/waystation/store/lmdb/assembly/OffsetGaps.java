package io.waystation.store.lmdb.assembly;

import io.waystation.internal.store.SnapshotLog;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The offset gaps of fetched messages that are not indexed yet. Not thread-safe. */
final class OffsetGaps {
    private final Map<QueueOffset, Long> starts = new HashMap<>();

    private record QueueOffset(long queue, long offset) {}

    void add(List<SnapshotLog.OffsetGap> gaps) {
        gaps.forEach(gap -> starts.put(new QueueOffset(gap.queue(), gap.to()), gap.from()));
    }

    /** Returns the offset after the message that precedes the given one, and forgets its gap. */
    long takeEndBefore(long queue, long offset) {
        return Objects.requireNonNullElse(starts.remove(new QueueOffset(queue, offset)), offset);
    }
}
