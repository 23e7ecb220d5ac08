package io.waystation.broker.memory;

import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.Check;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/**
 * An in-memory queue index. Adding a message fails unless its offset directly follows the previous
 * one.
 */
final class MemoryQueue implements QueueIndex {
    private final List<Entry> entries = new ArrayList<>();
    private final BooleanSupplier inMemory;
    private long minOffset;
    volatile boolean isDamaged;

    /**
     * Creates an empty queue.
     *
     * @param inMemory supplies the result of {@link #isInMemory}
     */
    MemoryQueue(BooleanSupplier inMemory) {
        this.inMemory = inMemory;
    }

    private record Entry(long position, long timeMs, int tagsHash, ByteBuffer message) {}

    synchronized void add(
            long offset, long position, long timeMs, int tagsHash, ByteBuffer message) {
        Check.that(offset == entries.size(), "offset %s behind %s", offset, entries.size());
        entries.add(new Entry(position, timeMs, tagsHash, message));
    }

    /** Raises the first offset, and passes on the position of each message that is deleted. */
    synchronized void deleteBefore(long offset, LongConsumer deleted) {
        while (minOffset < Math.min(offset, entries.size())) {
            deleted.accept(entries.get((int) minOffset++).position);
        }
    }

    synchronized void trim(long position) {
        while (minOffset < entries.size() && entries.get((int) minOffset).position < position) {
            minOffset++;
        }
    }

    @Override
    public synchronized long minOffset() {
        return minOffset;
    }

    @Override
    public synchronized long nextOffset() {
        return entries.size();
    }

    @Override
    public @Nullable Hole holeFrom(long offset) {
        return null;
    }

    @Override
    public boolean isInMemory(long offset) {
        return inMemory.getAsBoolean();
    }

    @Override
    public synchronized QueueRead read(
            long offset, Limits limits, IntPredicate tags, MessageSink sink) {
        Check.input(!isDamaged, "the index is damaged");
        long at = Math.max(offset, minOffset);
        int count = 0;
        int bytes = 0;
        int scanned = 0;
        while (at < entries.size()
                && count < limits.messagesMax()
                && scanned < limits.scannedMax()) {
            Entry entry = entries.get((int) at);
            int length = entry.message.remaining();
            if (tags.test(entry.tagsHash)) {
                if (count > 0 && bytes + length > limits.bytesMax()) {
                    break;
                }
                if (sink.accept(at, entry.message.duplicate())) {
                    count++;
                    bytes += length;
                }
            }
            scanned++;
            at++;
        }
        return new QueueRead(at, count);
    }

    @Override
    public synchronized long offsetAt(long timeMs) {
        for (long at = minOffset; at < entries.size(); at++) {
            if (entries.get((int) at).timeMs >= timeMs) {
                return at;
            }
        }
        return entries.size();
    }

    @Override
    public boolean isMeasured() {
        return true;
    }
}
