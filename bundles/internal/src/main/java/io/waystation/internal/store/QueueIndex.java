package io.waystation.internal.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.function.IntPredicate;

/**
 * The index of the messages in one queue that have been applied to the store. Thread-safe. Offsets
 * are consecutive, except for gaps after an unclean election or site failover.
 */
@ProviderType
public interface QueueIndex {

    /**
     * Returns the offset of the first readable message, or {@link #nextOffset} if there is none.
     */
    long minOffset();

    /** Returns the offset that the next message will get. Does not block. */
    long nextOffset();

    /**
     * Returns whether a read from this offset can be served without disk access. Does not block.
     */
    boolean isInMemory(long offset);

    /**
     * Reads the queue's messages, starting at an offset.
     *
     * @param tags a filter on the tag hash, which is applied before a message is read
     * @return the number of accepted messages and the offset at which the next read continues
     */
    QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink);

    /**
     * Returns the offset of the first message stored at or after a time, or {@link #nextOffset} if
     * there is none.
     */
    long offsetAt(long timeMs);

    /**
     * Returns the log position of the first readable message at or after an offset, or {@code
     * Long.MAX_VALUE} if there is none. The default reads the message; a store should use its
     * index.
     */
    default long positionFrom(long offset) {
        int physicalOffsetAt = 28;
        long[] position = {Long.MAX_VALUE};
        read(
                offset,
                new Limits(1, 1, 1),
                tags -> true,
                (found, message) -> {
                    position[0] = message.getLong(message.position() + physicalOffsetAt);
                    return true;
                });
        return position[0];
    }

    /**
     * Returns the stored size, in bytes, of the readable messages at or after an offset. The
     * default reads them all. A store may instead interpolate between messages of different sizes,
     * with an error of 32 KiB or 1/32 of the result at most. It then blocks only as {@link
     * #minOffset} does.
     */
    default long bytesFrom(long offset) {
        long[] bytes = {0};
        read(
                offset,
                new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE),
                tags -> true,
                (found, message) -> {
                    bytes[0] += message.remaining();
                    return false;
                });
        return bytes[0];
    }

    /**
     * Returns false while {@link #bytesFrom} is only a lower bound, because older messages are
     * still being counted in the background. Does not block.
     */
    boolean isMeasured();

    /** Returns what {@link #minOffset} would be after trimming the log to a position. */
    default long offsetFrom(long position) {
        long low = minOffset();
        long high = nextOffset();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (positionFrom(middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        Hole gap = holeFrom(low);
        return gap != null && gap.start() <= low ? gap.end() : low;
    }

    /**
     * Returns the first offset gap that ends after the given offset, or null if there is none. May
     * read from disk if there is such a gap.
     */
    @Nullable Hole holeFrom(long offset);

    /**
     * Returns the number of offsets at or after {@code offset} that lie in gaps and so have no
     * message.
     */
    default long holesFrom(long offset) {
        long count = 0;
        for (Hole gap = holeFrom(offset); gap != null; gap = holeFrom(gap.end())) {
            count += gap.end() - Math.max(offset, gap.start());
        }
        return count;
    }

    /**
     * Returns the offset before the given one. If that offset lies in a gap, returns the last
     * offset before the gap.
     */
    default long before(long offset) {
        Hole gap = holeFrom(offset - 1);
        return (gap == null || gap.start() >= offset ? offset : gap.start()) - 1;
    }

    /**
     * An offset gap: a range of queue offsets that no message will ever have.
     *
     * @param end the exclusive end of the gap, which is the offset of the next message
     */
    record Hole(long start, long end) {}

    /**
     * The limits of one read from a queue.
     *
     * @param messagesMax the maximum number of messages that the sink accepts; at least 1
     * @param bytesMax the maximum total size of the accepted messages; the first message may exceed
     *     it
     * @param scannedMax the maximum number of messages to examine, including those that are
     *     filtered out; at least 1
     */
    record Limits(int messagesMax, int bytesMax, int scannedMax) {}

    /**
     * The result of one read from a queue.
     *
     * @param nextOffset the offset at which the next read continues
     * @param count the number of messages that the sink accepted
     */
    record QueueRead(long nextOffset, int count) {}
}
