package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** The response body of QUERY_CONSUME_QUEUE: a range of a queue's index entries. */
public final class QueueEntries {

    private final long minOffset;
    private final long nextOffset;
    private final List<Entry> entries = new ArrayList<>();

    /**
     * Creates a body without entries.
     *
     * @param nextOffset the offset of the next message to be written
     */
    public QueueEntries(long minOffset, long nextOffset) {
        this.minOffset = minOffset;
        this.nextOffset = nextOffset;
    }

    /** Adds the next entry, with its message's physical offset, size and tag. */
    public void add(long physicalOffset, int bytes, @Nullable String tag) {
        entries.add(new Entry(physicalOffset, bytes, tag == null ? 0 : tag.hashCode()));
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.field("maxQueueIndex", nextOffset)
                        .field("minQueueIndex", minOffset)
                        .objects("queueData", entries, Entry::write));
    }

    private static final class Entry {
        private final long physicalOffset;
        private final int bytes;
        private final int tagHash;

        Entry(long physicalOffset, int bytes, int tagHash) {
            this.physicalOffset = physicalOffset;
            this.bytes = bytes;
            this.tagHash = tagHash;
        }

        void write(JsonWriter out) {
            out.field("eval", true)
                    .field("physicOffset", physicalOffset)
                    .field("physicSize", bytes)
                    .field("tagsCode", tagHash);
        }
    }
}
