package io.waystation.spi.log;

import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.stream.LongStream;

/**
 * One replica's log, as used by a replication strategy. Frames are addressed by index, and the
 * records in them by byte position.
 *
 * <p>Only one thread at a time, the log's writer, may append, truncate or reset; any thread may
 * read. Methods may block on disk I/O. After a {@code FATAL} error the disk state is unknown and
 * the replica must stop.
 *
 * <p>Frames that have been applied to the store are committed, and suffix truncation never removes
 * them.
 */
@ProviderType
public interface MessageLog {

    /** Returns the log's current bounds. Does not block. */
    LogBounds bounds();

    /**
     * Appends frames to the log. Their payloads are copied and can be read as soon as this method
     * returns, so they can be replicated during the {@linkplain #force fsync}.
     *
     * @param frames frames with consecutive indexes that start at {@code lastIndex + 1}. A record
     *     must {@linkplain BatchRecord#follows follow} the log's {@code endPosition}
     * @throws WaystationException {@code RETRY} if the disk is full or the store lags too far
     *     behind the log, in which case nothing was appended; {@code ERROR} if a frame does not
     *     continue the log; {@code FATAL} if the write failed
     */
    void append(List<LogFrame> frames);

    /**
     * Makes all appended frames durable in one group commit.
     *
     * @param durable runs once, when the frames are durable. Callbacks run in the order of the
     *     calls, on any thread, and possibly before this method returns. It does not run if this
     *     method throws
     * @throws WaystationException {@code FATAL} if the fsync failed
     */
    void force(Runnable durable);

    /** Appends frames and fsyncs them, by calling {@link #append(List)} and {@link #force}. */
    default void append(List<LogFrame> frames, Runnable durable) {
        append(frames);
        force(durable);
    }

    /**
     * Returns the index of the last frame that is known to have been applied to the store, or 0 if
     * it is unknown. {@link #truncateSuffix} cannot truncate the log below this index. After a
     * crash, it can be higher than the store's own applied index.
     */
    long appliedIndex();

    /** Deletes all frames after {@code lastIndexKept}, atomically and durably. */
    void truncateSuffix(long lastIndexKept);

    /**
     * Allows frames before {@code firstIndexKept} to be deleted; the log keeps those that its store
     * still needs.
     */
    void truncatePrefix(long firstIndexKept);

    /**
     * Durably deletes all frames and sets the next index and position. Used when a replica is
     * rebuilt.
     */
    void reset(long nextIndex, long nextPosition);

    /**
     * Returns the frame at an index, or null if the index is out of range. The payload buffer stays
     * valid for as long as the caller holds a reference to it.
     */
    @Nullable LogFrame read(long index);

    /** Returns the frames after an index, up to the current end; they are read lazily. */
    default Iterable<LogFrame> behind(long index) {
        long last = bounds().lastIndex();
        return () ->
                LongStream.rangeClosed(index + 1, last)
                        .mapToObj(next -> {
                            LogFrame frame = read(next);
                            Check.that(frame != null, "frame %s is no longer retained", next);
                            return frame;
                        })
                        .iterator();
    }

    /** Returns the index of the frame whose record contains a position, or -1 if there is none. */
    long indexOf(long position);

    LogMeta meta();
}
