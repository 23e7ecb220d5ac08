package io.waystation.spi.store;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Finds applied messages other than by queue. Thread-safe; may read from the disk. */
@ProviderType
public interface MessageFinder {

    /**
     * Reads the message whose entry starts at a position.
     *
     * @return false if there is none, or it is not applied or already trimmed
     */
    boolean at(long position, MessageSink sink);

    /**
     * Reads the body of another kind of entry at a position; the buffer is valid only during the
     * call.
     *
     * @param kind see {@link io.waystation.spi.log.EntryKind}
     * @return false if there is none of that kind, or it is not applied or already trimmed
     */
    boolean entryAt(long position, int kind, Consumer<ByteBuffer> body);

    /**
     * Visits the positions of messages with a key hash, newest first. The caller must filter hash
     * collisions.
     *
     * @param position returns false to stop
     */
    void byKey(long keyHash, long fromMs, long toMs, LongPredicate position);

    /**
     * Store time of the oldest message that can be read, in ms since 1970, or -1 when there is
     * none.
     */
    long earliestStoreTimeMs();

    /**
     * Where a retention by time would trim: the position of the first record stored at or after a
     * time that can still be read; the applied position when there is none.
     */
    long positionAt(long timeMs);

    /**
     * Where a retention by size would trim: the lowest position such that the messages from there
     * on take at most so many bytes on the disk. Space is freed in large pieces: what is returned
     * is the start of one, and the newest is always kept.
     */
    long positionKeeping(long bytesMax);

    /**
     * Returns the disk space in bytes that a trim to a position would free, beyond what earlier
     * trims free. The default counts log bytes, which suits only a store without files.
     */
    default long bytesBefore(long position) {
        return Math.max(0, position - positionAt(0));
    }

    /**
     * Returns the lowest position at which a trim frees at least this much disk space or, if none
     * does, as much as possible.
     */
    default long positionFreeing(long bytes) {
        return positionKeeping(Math.max(0, bytesBefore(positionAt(Long.MAX_VALUE)) - bytes));
    }
}
