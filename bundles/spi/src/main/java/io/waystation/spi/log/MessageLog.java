package io.waystation.spi.log;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.stream.LongStream;

/**
 * The log of one replica as its strategy sees it: frames by index, records by position.
 *
 * <p>Appending, truncating and resetting are for one thread at a time, the log's writer; reading is
 * for any thread. All may block for the device. A {@code FATAL} error means the replica must stop:
 * what is on the disk is no longer known.
 *
 * <p>What has been {@linkplain io.waystation.spi.store.GroupStore#apply applied} was committed and
 * is never truncated by suffix.
 */
@ProviderType
public interface MessageLog {

    /** What the log holds now. Does not block. */
    LogBounds bounds();

    /**
     * Appends frames. Payloads are copied and readable on return, so they can be replicated during
     * the {@linkplain #force fsync}.
     *
     * @param frames consecutive from {@code lastIndex + 1}; a record must {@linkplain
     *     BatchRecord#follows follow} {@code endPosition}
     * @throws WaystationException {@code RETRY} if the disk is full or the store is too far behind,
     *     and nothing was appended; {@code ERROR} if a frame does not continue the log; {@code
     *     FATAL} if the write failed
     */
    void append(List<LogFrame> frames);

    /**
     * Makes all appended frames durable in one group commit.
     *
     * @param durable called once, in call order, on any thread and possibly before this returns;
     *     not called if this throws
     * @throws WaystationException {@code FATAL} if the fsync failed
     */
    void force(Runnable durable);

    /** {@link #append(List)} and {@link #force}. */
    default void append(List<LogFrame> frames, Runnable durable) {
        append(frames);
        force(durable);
    }

    /**
     * The last frame known to have been applied, and so the lowest index that {@link
     * #truncateSuffix} accepts; 0 if unknown. After a crash it can be ahead of the store's applied
     * index.
     */
    default long appliedIndex() {
        return 0;
    }

    /** Deletes all frames after {@code lastIndexKept}, atomically and durably. */
    void truncateSuffix(long lastIndexKept);

    /**
     * Allows frames before {@code firstIndexKept} to be deleted; the log keeps those that its store
     * still needs.
     */
    void truncatePrefix(long firstIndexKept);

    /** Durably deletes all frames and sets the next index and position, for a rebuild. */
    void reset(long nextIndex, long nextPosition);

    /**
     * Returns the frame at an index, or null if it is out of range. Its payload stays valid while
     * it is reachable.
     */
    @Nullable LogFrame read(long index);

    /** Returns the frames after an index, up to the current end; they are read lazily. */
    default Iterable<LogFrame> behind(long index) {
        long last = bounds().lastIndex();
        return () ->
                LongStream.rangeClosed(index + 1, last)
                        .mapToObj(
                                next -> {
                                    LogFrame frame = read(next);
                                    Check.that(
                                            frame != null, "frame %s is no longer retained", next);
                                    return frame;
                                })
                        .iterator();
    }

    /** The index of the frame whose record covers a position, or -1. */
    long indexOf(long position);

    LogMeta meta();
}
