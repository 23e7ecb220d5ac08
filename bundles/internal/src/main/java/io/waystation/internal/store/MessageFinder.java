package io.waystation.internal.store;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Looks up applied messages by position, key and time. Thread-safe; may read from the disk. */
@ProviderType
public interface MessageFinder {

    /**
     * Reads the message whose entry starts at the given log position.
     *
     * @return false if no message starts there, or if it has not been applied yet or has already
     *     been trimmed
     */
    boolean at(long position, MessageSink sink);

    /**
     * Reads the body of an entry at a position. The buffer is valid only during the call.
     *
     * @param kind the expected {@link io.waystation.spi.log.EntryKind}
     * @return false if there is no entry of that kind, or it is not applied or already trimmed
     */
    boolean entryAt(long position, int kind, Consumer<ByteBuffer> body);

    /** Opens a reader that is faster than {@link #entryAt} for entries that lie close together. */
    default EntryReader openEntries() {
        return this::entryAt;
    }

    /**
     * Visits the log positions of the messages that have the given key hash, newest first. The
     * caller must filter out hash collisions, and positions at which {@link #at} finds no message.
     *
     * @param position receives each log position, and returns false to stop the search
     */
    void byKey(long keyHash, long fromMs, long toMs, LongPredicate position);

    /**
     * Returns the store time of the oldest readable message in epoch ms, or -1 if there is none.
     * Messages below their queue's first offset may count until their space is reclaimed.
     */
    long earliestStoreTimeMs();

    /**
     * Returns the trim position for time-based retention: the position of the first readable record
     * stored at or after the given time, or the applied position if there is none.
     */
    long positionAt(long timeMs);

    /**
     * Returns the trim position for size-based retention: the lowest position from which the
     * remaining messages occupy at most {@code bytesMax} on disk. Space is freed in whole segments,
     * so the result is the start of a segment, and the newest segment is always kept.
     */
    long positionKeeping(long bytesMax);

    /**
     * Returns the additional disk space, in bytes, that trimming the log to a position would free.
     * The default implementation counts log bytes, which is accurate only for a store without
     * files.
     */
    default long bytesBefore(long position) {
        return Math.max(0, position - positionAt(0));
    }

    /**
     * Returns the lowest trim position that frees at least {@code bytes} of disk space. If no
     * position frees that much, returns the lowest one that frees as much as possible.
     */
    default long positionFreeing(long bytes) {
        return positionKeeping(Math.max(0, bytesBefore(positionAt(Long.MAX_VALUE)) - bytes));
    }
}
