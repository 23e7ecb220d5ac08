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
     * Appends frames. The payloads are copied before this returns, and reading sees them then: they
     * can be sent to others while this log is {@linkplain #force forced}.
     *
     * @param frames consecutive in index from {@code lastIndex + 1}; a record {@linkplain
     *     BatchRecord#follows follows} {@code endPosition}
     * @throws WaystationException {@code RETRY} when the disk is full or the store is too far
     *     behind: nothing was appended; {@code ERROR} when a frame does not continue the log;
     *     {@code FATAL} when writing failed
     */
    void append(List<LogFrame> frames);

    /**
     * Makes all that was appended durable, as one group commit.
     *
     * @param durable called once, in the order of the calls, on any thread and perhaps before this
     *     returns. Not called when this throws
     * @throws WaystationException {@code FATAL} when forcing failed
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

    /**
     * Forgets every frame behind {@code lastIndexKept}, durably: after a crash at any step the log
     * ends there or where it ended before.
     */
    void truncateSuffix(long lastIndexKept);

    /**
     * Allows every frame before {@code firstIndexKept} to be forgotten; the log keeps what its
     * store still needs.
     */
    void truncatePrefix(long firstIndexKept);

    /**
     * Forgets every frame, durably; the next one has these coordinates. For a replica that is
     * rebuilt.
     */
    void reset(long nextIndex, long nextPosition);

    /**
     * The frame at an index; null when it is no longer or not yet there. Its payload stays valid as
     * long as it is reachable.
     */
    @Nullable LogFrame read(long index);

    /** The frames behind an index, up to where the log ends now; read as they are asked for. */
    default Iterable<LogFrame> behind(long index) {
        long last = bounds().lastIndex();
        return () ->
                LongStream.rangeClosed(index + 1, last)
                        .mapToObj(
                                next -> {
                                    LogFrame frame = read(next);
                                    Check.that(frame != null, "frame %s is not kept", next);
                                    return frame;
                                })
                        .iterator();
    }

    /** The index of the frame whose record covers a position, or -1. */
    long indexOf(long position);

    LogMeta meta();
}
