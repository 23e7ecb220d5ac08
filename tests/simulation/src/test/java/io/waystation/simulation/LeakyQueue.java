package io.waystation.simulation;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageEntry;

import org.jspecify.annotations.Nullable;

import java.util.function.IntPredicate;

/** A deliberately faulty queue that returns uncommitted messages to readers. */
final class LeakyQueue implements QueueIndex {
    private final QueueIndex real;
    private final GroupStore store;
    private final long queue;

    LeakyQueue(GroupStore store, long queue) {
        this.real = store.queue(queue);
        this.store = store;
        this.queue = queue;
    }

    @Override
    public long minOffset() {
        return real.minOffset();
    }

    @Override
    public long nextOffset() {
        return real.nextOffset();
    }

    @Override
    public @Nullable Hole holeFrom(long offset) {
        return real.holeFrom(offset);
    }

    @Override
    public boolean isInMemory(long offset) {
        return real.isInMemory(offset);
    }

    @Override
    public QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink) {
        QueueRead read = real.read(offset, limits, tags, sink);
        long last = store.log().bounds().lastIndex();
        for (long index = store.appliedIndex() + 1; index <= last; index++) {
            LogFrame frame = store.log().read(index);
            if (frame != null && frame.kind() == FrameKind.RECORD) {
                show(BatchRecord.of(frame.payload()).entries(), sink);
            }
        }
        return read;
    }

    private void show(BatchRecord.Entries entries, MessageSink sink) {
        while (entries.next()) {
            if (entries.kind() == EntryKind.MESSAGE && MessageEntry.queue(entries) == queue) {
                sink.accept(MessageEntry.offset(entries), MessageEntry.message(entries.entry()));
            }
        }
    }

    @Override
    public long offsetAt(long timeMs) {
        return real.offsetAt(timeMs);
    }

    @Override
    public boolean isMeasured() {
        return true;
    }
}
