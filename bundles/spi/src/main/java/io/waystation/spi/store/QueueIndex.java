package io.waystation.spi.store;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.function.IntPredicate;

/**
 * The applied messages of one queue. Thread-safe. Offsets are dense, but for holes after a lossy
 * promotion.
 */
@ProviderType
public interface QueueIndex {

    /** Offset of the first message that is not trimmed; {@link #nextOffset} when there is none. */
    long minOffset();

    /** The offset that the next message will get. Does not block. */
    long nextOffset();

    /** Whether a read from this offset needs no disk. Does not block. */
    boolean isInMemory(long offset);

    /**
     * Reads messages from an offset on.
     *
     * @param tags messages whose tags have a hash that this refuses are passed over without being
     *     read
     * @return where it stopped
     */
    QueueRead read(long offset, Limits limits, IntPredicate tags, MessageSink sink);

    /**
     * The first offset whose message was stored at or after a time; {@link #nextOffset} when there
     * is none.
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

    /** Returns what {@link #minOffset} would be after a trim to a log position. */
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
        Hole hole = holeFrom(low);
        return hole != null && hole.start() <= low ? hole.end() : low;
    }

    /**
     * The first hole that ends behind an offset; null when there is none, as nearly always. May
     * read from the disk where there is one.
     */
    @Nullable Hole holeFrom(long offset);

    /** How many offsets lie in holes, from one on. */
    default long holesFrom(long offset) {
        long count = 0;
        for (Hole hole = holeFrom(offset); hole != null; hole = holeFrom(hole.end())) {
            count += hole.end() - Math.max(offset, hole.start());
        }
        return count;
    }

    /** The offset before another one: that of a message, where there is one before it. */
    default long before(long offset) {
        Hole hole = holeFrom(offset - 1);
        return (hole == null || hole.start() >= offset ? offset : hole.start()) - 1;
    }

    /**
     * Offsets that no message has or will ever have.
     *
     * @param end behind the last one: the next message's
     */
    record Hole(long start, long end) {}

    /**
     * How far a read goes.
     *
     * @param messagesMax messages taken by the sink, at least 1
     * @param bytesMax of messages taken; the first is taken even when it is larger
     * @param scannedMax messages looked at, taken or not, at least 1
     */
    record Limits(int messagesMax, int bytesMax, int scannedMax) {}

    /**
     * What a read did.
     *
     * @param nextOffset where the next read goes on: everything before it was taken or passed over
     * @param count messages taken
     */
    record QueueRead(long nextOffset, int count) {}
}
