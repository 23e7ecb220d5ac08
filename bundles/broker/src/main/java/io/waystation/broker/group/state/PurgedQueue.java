package io.waystation.broker.group.state;

import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;

import org.jspecify.annotations.Nullable;

import java.util.function.IntPredicate;

/** A queue of a {@link PurgedStore}, whose messages before {@code end} are hidden. */
record PurgedQueue(QueueIndex stored, long end) implements QueueIndex {

    @Override
    public long minOffset() {
        Hole gap = stored.holeFrom(end);
        return Math.max(stored.minOffset(), gap != null && gap.start() <= end ? gap.end() : end);
    }

    @Override
    public long nextOffset() {
        return stored.nextOffset();
    }

    @Override
    public boolean isInMemory(long offset) {
        return stored.isInMemory(Math.max(offset, end));
    }

    @Override
    public QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink) {
        return stored.read(Math.max(offset, end), limits, tags, sink);
    }

    @Override
    public long offsetAt(long timeMs) {
        return Math.max(stored.offsetAt(timeMs), minOffset());
    }

    @Override
    public long offsetFrom(long position) {
        return Math.max(stored.offsetFrom(position), minOffset());
    }

    @Override
    public long positionFrom(long offset) {
        return stored.positionFrom(Math.max(offset, end));
    }

    @Override
    public long bytesFrom(long offset) {
        return stored.bytesFrom(Math.max(offset, end));
    }

    @Override
    public boolean isMeasured() {
        return stored.isMeasured();
    }

    @Override
    public @Nullable Hole holeFrom(long offset) {
        return stored.holeFrom(offset);
    }
}
