package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes to a store as the broker does: builds records, appends them and applies them. */
final class StoreFeeder {
    private final GroupStore store;
    private final BatchBuilder builder = new BatchBuilder(64 << 10);
    private final StateChanges changes = new StateChanges();
    private final Map<Long, Long> nextOffsets = new HashMap<>();
    private Term term = Term.of(0, 0, 1);
    private long nowMs = 1_000_000;
    private boolean isRecordOpen;

    StoreFeeder(GroupStore store) {
        this.store = store;
    }

    StoreFeeder at(long timeMs) {
        nowMs = timeMs;
        return this;
    }

    StoreFeeder term(Term newTerm) {
        term = newTerm;
        return this;
    }

    /** Adds a message to the record that is being built, and returns the message's log position. */
    long message(long queue, int tagsHash, ByteBuffer body, long... keys) {
        begin();
        long offset = nextOffsets.computeIfAbsent(queue, q -> store.queue(q).nextOffset());
        nextOffsets.put(queue, offset + 1);
        return put(builder, queue, offset, tagsHash, body, keys);
    }

    /** Adds a message to the record in {@code builder}, and returns the message's log position. */
    static long put(
            BatchBuilder builder,
            long queue,
            long offset,
            int tagsHash,
            ByteBuffer body,
            long... keys) {
        long position = builder.nextPosition();
        ByteBuffer entry =
                builder.beginEntry(
                        EntryKind.MESSAGE,
                        MessageEntry.VERSION,
                        MessageEntry.prefixLength(keys.length) + body.remaining());
        MessageEntry.putPrefix(entry, queue, offset, tagsHash, keys, keys.length);
        entry.put(body.duplicate());
        builder.endEntry();
        return position;
    }

    long message(long queue, String body, long... keys) {
        return message(queue, 0, bytes(body), keys);
    }

    /**
     * Adds a scheduled message's entry to the record that is being built, and returns its position.
     */
    long timer(String body) {
        begin();
        return putTimer(builder, body);
    }

    static long putTimer(BatchBuilder builder, String body) {
        long position = builder.nextPosition();
        builder.beginEntry(EntryKind.TIMER, 1, body.length()).put(bytes(body));
        builder.endEntry();
        return position;
    }

    /** Starts a record at a later position, which leaves a gap in the log and in all queues. */
    StoreFeeder gap(long position) {
        builder.begin(position, nowMs);
        isRecordOpen = true;
        ByteBuffer _ = builder.beginEntry(EntryKind.HOLE, 1, 0);
        builder.endEntry();
        nextOffsets.clear();
        return this;
    }

    /** Leaves an offset gap in a queue. */
    StoreFeeder skipOffsets(long queue, int count) {
        nextOffsets.merge(queue, store.queue(queue).nextOffset() + count, (was, is) -> was + count);
        return this;
    }

    StoreFeeder put(String key, String value) {
        changes.put(bytes(key).array(), bytes(value).array());
        return this;
    }

    /**
     * Adds a put of a new key to the pending state changes. The key must not exist in the state
     * yet.
     */
    StoreFeeder putNew(String key, String value) {
        changes.putNew(bytes(key).array(), bytes(value).array());
        return this;
    }

    StoreFeeder delete(String key) {
        changes.delete(bytes(key).array());
        return this;
    }

    StateChanges changes() {
        return changes;
    }

    private void begin() {
        if (!isRecordOpen) {
            builder.begin(store.log().bounds().endPosition(), nowMs);
            isRecordOpen = true;
        }
    }

    /** Finishes the record and returns a frame with a copy of it, without appending the frame. */
    LogFrame frame() {
        begin();
        isRecordOpen = false;
        ByteBuffer bytes = builder.finish().bytes();
        ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
        return new LogFrame(store.log().bounds().lastIndex() + 1, term, FrameKind.RECORD, copy);
    }

    /** Finishes the record and appends it, waiting for space in the journal if necessary. */
    LogFrame append() {
        LogFrame frame = frame();
        PowerCutWriter.append(store, List.of(frame), () -> {});
        return frame;
    }

    /** Finishes the record, appends it, and applies it together with the pending state changes. */
    void commit() {
        apply(append());
    }

    /** Appends and applies a frame without a record. */
    void commitOther(FrameKind kind, String payload) {
        LogBounds bounds = store.log().bounds();
        LogFrame frame = new LogFrame(bounds.lastIndex() + 1, term, kind, bytes(payload));
        store.log().append(List.of(frame), () -> {});
        apply(frame);
    }

    void apply(LogFrame frame) {
        boolean isRecord = frame.kind() == FrameKind.RECORD;
        store.apply(frame.index(), isRecord ? BatchRecord.of(frame.payload()) : null, changes);
        changes.clear();
    }

    /** Applies the frames after the applied index, as the broker does after opening a store. */
    static void applyRemaining(GroupStore store) {
        StateChanges none = new StateChanges();
        for (long index = store.appliedIndex() + 1;
                index <= store.log().bounds().lastIndex();
                index++) {
            LogFrame frame = store.log().read(index);
            if (frame == null) {
                throw new AssertionError("frame " + index + " is missing");
            }
            boolean isRecord = frame.kind() == FrameKind.RECORD;
            store.apply(index, isRecord ? BatchRecord.of(frame.payload()) : null, none);
        }
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
