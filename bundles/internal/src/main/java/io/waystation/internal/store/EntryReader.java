package io.waystation.internal.store;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Reads several entries of the log. It keeps the last one's part of the log in memory, so close it
 * soon. Not thread-safe.
 */
@FunctionalInterface
public interface EntryReader extends AutoCloseable {
    /** Reads an entry as {@link MessageFinder#entryAt} does. */
    boolean entryAt(long position, int kind, Consumer<ByteBuffer> body);

    @Override
    default void close() {}
}
